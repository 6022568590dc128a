package io.weirlog.simulation;

import static io.weirlog.simulation.MirrorTrait.FAILOVER;
import static io.weirlog.simulation.MirrorTrait.GROUP_MEMBERS;
import static io.weirlog.simulation.MirrorTrait.HASTY_SWITCH;
import static io.weirlog.simulation.MirrorTrait.LATE_CALLS;
import static io.weirlog.simulation.MirrorTrait.MIRRORED_DELAYS;
import static io.weirlog.simulation.MirrorTrait.MIRRORED_DELETIONS;
import static io.weirlog.simulation.MirrorTrait.MIRRORED_GROUP;
import static io.weirlog.simulation.MirrorTrait.MIRRORED_LOGINS;
import static io.weirlog.simulation.MirrorTrait.MIRRORED_QUEUE;
import static io.weirlog.simulation.MirrorTrait.MIRRORED_SCHEMAS;
import static io.weirlog.simulation.MirrorTrait.MIRRORED_TRANSACTIONS;
import static io.weirlog.simulation.MirrorTrait.SITE_LOSSES;
import static io.weirlog.simulation.MirrorTrait.SLOW_STREAMS;
import static io.weirlog.simulation.MirrorTrait.WAY_BACK;

import com.google.common.collect.ForwardingList;
import io.weirlog.mirror.readers.Readers;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.record.TransactionMarker;
import io.weirlog.replication.core.Bug;
import io.weirlog.server.backup.PackedReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;

/// The known bugs of the mirror: where each is put back, which seeds may show it, and what the patched classes call.
public final class MirrorBugs {
    private static final String MIRROR = "io.weirlog.mirror.";
    private static final String COORDINATOR = "io.weirlog.coordinator.";

    /// @param invariant the one whose oracle must find the bug
    /// @param needs the ingredients without which it does not show
    /// @param hindrances the ingredients that mostly hide it
    record Known(String invariant, Patch patch, Set<MirrorTrait> needs, Set<MirrorTrait> hindrances) {
        Known(String invariant, Patch patch, Set<MirrorTrait> needs) {
            this(invariant, patch, needs, Set.of());
        }

        List<Long> seeds(long from, int count) {
            return LongStream.iterate(from, seed -> seed + 1)
                    .filter(seed -> Subject.of(seed) == Subject.MIRROR)
                    .filter(seed -> MirrorTrait.of(seed).containsAll(needs))
                    .filter(seed -> Collections.disjoint(MirrorTrait.of(seed), hindrances))
                    .limit(count)
                    .boxed()
                    .toList();
        }
    }

    private MirrorBugs() {}

    static Optional<Known> of(Bug bug) {
        return Optional.ofNullable(
                switch (bug) {
                    case MIRROR_COPIES_ABORTED ->
                        new Known(
                                "Y1",
                                former(MIRROR + "copy.LaneTransactions", "add", "outcome", "alwaysCommit"),
                                Set.of(MIRRORED_TRANSACTIONS));
                    case MIRROR_COMPARES_ONLY_ENDS ->
                        new Known(
                                "Y1",
                                former(MIRROR + "copy.RecordComparison", "run", "lastDifference", "noDifference"),
                                Set.of(SITE_LOSSES));
                    case CHECKPOINT_BEFORE_COPY ->
                        new Known(
                                "Y2",
                                new Patch.Returns(MIRROR + "core.FollowedPartition", "hasReached", true),
                                Set.of(SLOW_STREAMS));
                    case POSITIONS_READ_AFTER_ENDS ->
                        new Known(
                                "Y3",
                                former(MIRROR + "Surveyor", "survey", "survey", "surveyWhenUsed"),
                                Set.of(MIRRORED_GROUP, SLOW_STREAMS));
                    case RECORDS_COPIED_BEFORE_SCHEMAS ->
                        new Known(
                                "Y4",
                                new Patch.Returns(MIRROR + "copy.SchemaGate", "hasEnded", true),
                                Set.of(MIRRORED_SCHEMAS));
                    case MIRROR_GUARD_IGNORED ->
                        new Known(
                                "Y5",
                                former("io.weirlog.server.MirrorProblems", "mismatch", "mirrorMismatch", "noMismatch"),
                                Set.of(LATE_CALLS, MIRRORED_GROUP));
                    case PROMOTED_BEFORE_DEMOTION ->
                        new Known(
                                "Y6",
                                former(MIRROR + "role.FinalCheckpoint", "lack", "getSourceDemotion", "anyDemotion"),
                                Set.of(HASTY_SWITCH));
                    case FAILBACK_SAVES_NOTHING ->
                        new Known(
                                "Y9",
                                new Patch.Returns(MIRROR + "role.Failback$Work", "savesTail", false),
                                Set.of(FAILOVER, WAY_BACK, SLOW_STREAMS));
                    case FAILBACK_KEEPS_JOBS ->
                        new Known(
                                "Y9",
                                new Patch.Returns(MIRROR + "role.Failback", "hasJobs", false),
                                Set.of(FAILOVER, WAY_BACK, MIRRORED_QUEUE, MIRRORED_DELAYS),
                                // The oracle judges neither a second failover nor a topic that is copied again.
                                Set.of(MirrorTrait.FORCED_RETURN, MIRRORED_DELETIONS, MirrorTrait.MIRRORED_ARCHIVE));
                    case FAILOVER_WITHOUT_GAP ->
                        new Known(
                                "Y8",
                                new Patch.Returns(MIRROR + "role.ForkGaps", "isFailover", false),
                                Set.of(FAILOVER, SLOW_STREAMS));
                    case QUEUE_PROGRESS_FORGOTTEN ->
                        new Known(
                                "Y10",
                                new Patch.Returns(COORDINATOR + "queue.message.Progress", "isPlain", true),
                                Set.of(MIRRORED_QUEUE, WAY_BACK));
                    case STANDBY_ADMITS_MEMBERS ->
                        new Known(
                                "Y11",
                                new Patch.Returns(COORDINATOR + "group.StandbyGroups", "isOfSource", false),
                                Set.of(GROUP_MEMBERS, MIRRORED_GROUP));
                    case STANDBY_GROUP_DELETED ->
                        new Known(
                                "Y11",
                                new Patch.Returns(COORDINATOR + "group.GroupOrigin", "isStandbysOwn", false),
                                Set.of(GROUP_MEMBERS));
                    case LATE_COMMITS_KEPT ->
                        new Known(
                                "Y17",
                                former(MIRROR + "role.LateTransactions", "abort", "commits", "noCommits"),
                                Set.of(FAILOVER, MIRRORED_TRANSACTIONS, MIRRORED_GROUP, MIRRORED_QUEUE));
                    case FORMER_PRIMARY_STAYS_OPEN ->
                        new Known(
                                "Y12",
                                new Patch.Returns(MIRROR + "state.SiteRecord", "learn", false),
                                Set.of(MirrorTrait.FAILOVER, MirrorTrait.WAY_BACK));
                    case REVOKED_LOGIN_STAYS ->
                        new Known(
                                "Y16",
                                new Patch.Returns(MIRROR + "rights.AccessPlan", "isShared", false),
                                Set.of(MIRRORED_LOGINS));
                    case OWN_LOGIN_REMOVED ->
                        new Known(
                                "Y16",
                                new Patch.Returns(MIRROR + "rights.AccessPlan", "isShared", true),
                                Set.of(MIRRORED_LOGINS));
                    case CUT_IGNORED ->
                        new Known(
                                "Y13",
                                new Patch.Returns("io.weirlog.replication.partition.RoleManager", "beginsCut", false),
                                Set.of(MirrorTrait.REHEARSAL));
                    case PRIMARY_SERVES_REHEARSAL ->
                        new Known(
                                "Y13",
                                new Patch.Returns("io.weirlog.server.grpc.RehearsalGate", "passes", true),
                                Set.of(MirrorTrait.REHEARSAL));
                    case REHEARSAL_EXPIRES_RECORDS ->
                        new Known(
                                "Y13",
                                new Patch.Returns("io.weirlog.metadata.MetadataImage", "holdsRecords", false),
                                Set.of(MirrorTrait.REHEARSAL));
                    case COPY_EXPIRES ->
                        new Known(
                                "Y7",
                                new Patch.Returns("io.weirlog.log.LogConfig", "suspendsRetention", false),
                                Set.of(MIRRORED_DELETIONS));
                    case CHECKPOINT_WITHOUT_STOPPED_TOPIC ->
                        new Known(
                                "Y3",
                                new Patch.Returns(MIRROR + "core.FollowedTopic", "isOwed", false),
                                Set.of(SITE_LOSSES, WAY_BACK),
                                // A copy stops only if it has the lost records, so the mirror must keep up.
                                Set.of(
                                        FAILOVER,
                                        SLOW_STREAMS,
                                        MirrorTrait.MIRROR_KILLS,
                                        MirrorTrait.MIRROR_PAUSES,
                                        MirrorTrait.SITE_KILLS,
                                        MirrorTrait.SITE_PAUSES));
                    case ERASURES_STAY_IN_PRIMARY ->
                        new Known(
                                "Y14",
                                new Patch.Skip(MIRROR + "Deletions", "apply"),
                                Set.of(MirrorTrait.MIRRORED_ERASURES));
                    case STANDBY_ARCHIVES_DECLINED_TOPIC ->
                        new Known(
                                "Y15",
                                new Patch.Returns(MIRROR + "Surveyor", "concernsArchive", false),
                                Set.of(MirrorTrait.MIRRORED_ARCHIVE));
                    case MIRROR_OPTIONS_FLOW_BACK ->
                        new Known(
                                "Y15",
                                new Patch.Skip(MIRROR + "core.FollowedConfigs", "noteDifferences"),
                                Set.of(MirrorTrait.MIRROR_OPTIONS, MirrorTrait.WAY_BACK));
                    default -> null;
                });
    }

    private static Patch former(String target, String method, String callee, String helper) {
        return new Patch.Redirect(target, method, callee, MirrorBugs.class.getName(), helper);
    }

    public static TransactionMarker.Outcome alwaysCommit(Object marker) {
        return TransactionMarker.Outcome.COMMIT;
    }

    public static Optional<Object> noCommits(Object late, TopicView topic) {
        return Optional.empty();
    }

    public static Optional<String> noDifference(Object comparison, long start, long end) {
        return Optional.empty();
    }

    public static List<PackedReader> surveyWhenUsed(Site source, MirrorState state) {
        var readers = new ArrayList<PackedReader>();
        return new ForwardingList<>() {
            @Override
            protected List<PackedReader> delegate() {
                if (readers.isEmpty()) {
                    readers.addAll(Readers.survey(source, state));
                }
                return readers;
            }
        };
    }

    public static Optional<String> noMismatch(String topic, Map<String, String> configs, String expected) {
        return Optional.empty();
    }

    public static String anyDemotion(Object checkpoint) {
        return "any";
    }
}
