package io.weirlog.mirror.role;

import static io.weirlog.server.explain.text.FindingTexts.names;

import io.weirlog.common.ShellCommand;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.mirror.readers.StandbyReaders;
import io.weirlog.mirror.schemas.StandbySubjects;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.StateConflict;
import io.weirlog.server.request.ProblemException;
import io.weirlog.storage.v1.MirrorEnds;
import io.weirlog.storage.v1.MirroredTopicState;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.MirrorMark;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Opens a cluster whose role is PROMOTING. Not thread-safe.
///
/// ```
/// copy or demoted ──mark──► promoted, sealed ──barrier, aborts, fork, readers──► prepared ──gap, open──► takes records
/// ```
///
/// The role records that a topic is prepared before the topic is opened. A repetition leaves the fork and the readers
/// of such a topic alone, because clients may have gone on. An undone demotion has nothing to prepare.
final class Opening {
    /// The other topics wait no longer than this for one that is not ready.
    private static final Duration TOGETHER_MAX = Duration.ofSeconds(3);

    private final RoleChange change;
    private final Standby standby;
    private final StandbyReaders readers;
    private final Barrier barrier;
    private final LateTransactions late;
    private final ForkGaps gaps;
    private final Leftovers leftovers;
    private final List<String> failures = new ArrayList<>();

    Opening(RoleChange change, Remedies remedies) {
        this.change = change;
        this.standby = new Standby(change.log.state());
        this.readers = new StandbyReaders(change.site, change.log);
        this.barrier = new Barrier(change);
        this.late = new LateTransactions(change, standby);
        this.gaps = new ForkGaps(change);
        this.leftovers = new Leftovers(change, standby, readers, remedies);
    }

    /// @return the number of warnings
    /// @throws RoleChangeFailed after it has opened all that it can, if something is left for a repetition
    int run() throws RoleChangeFailed {
        if (!change.role().getPrepared()) {
            change.step(this::createPending);
        }
        change.step(late::begin);
        var left = openReady(true);
        if (!left.isEmpty()) {
            change.notes.accept("all topics are open, except " + names(left.keySet()));
            left = openReady(false);
        }
        if (left.isEmpty()) {
            leftovers.settle().ifPresent(failures::add);
        } else {
            failures.add("all topics are open, except " + Marks.describe(left));
        }
        if (!failures.isEmpty()) {
            throw change.failed(String.join("; ", failures));
        }
        return leftovers.warnings();
    }

    /// A late `run` could otherwise create such a topic after the promotion, as a closed copy (Y5).
    private void createPending() {
        standby.state().all(Kind.TOPIC).forEach((name, entry) -> {
            if (!entry.getTopicId().isEmpty() || entry.getPendingConfigsCount() == 0) {
                return;
            }
            var request = CreateTopicRequest.newBuilder()
                    .setName(name)
                    .setPartitions(Math.max(1, entry.getPartitionsCount()))
                    .setLenientConfigs(true)
                    .putAllConfigs(entry.getPendingConfigsMap())
                    .putConfigs(TopicConfigs.IMPORTING, "true")
                    .putConfigs(MirrorMark.CONFIG, MirrorMark.promoted(0).text());
            try {
                var _ = change.site.find(
                        AdminServiceGrpc.getCreateTopicMethod(),
                        request.build(),
                        Set.of(ErrorReason.ERROR_REASON_TOPIC_EXISTS));
            } catch (ProblemException e) {
                change.site.checkCancelled();
                leftovers.warn("the source's topic '" + name + "' cannot be created (" + e.getMessage() + "). Run: "
                        + ShellCommand.format("weirlog topic create %s", name));
            }
        });
    }

    /// @param isHurried whether to go on without the topics that take long
    /// @return why the topics that are still closed are
    private SortedMap<String, String> openReady(boolean isHurried) throws RoleChangeFailed {
        var left = Marks.changeAll(
                change,
                topic -> standby.isLeftClosed(topic) && !topic.isMarked(MirrorMark.State.PROMOTED),
                topic -> Marks.marking(topic, standby.promoted(topic)));
        var _ = change.await(() -> barrier.look(topic -> isSealed(topic) && !isPrepared(topic), late::abort)
                .filter(_ -> !isHurried || change.waited().compareTo(TOGETHER_MAX) < 0));
        change.step(this::prepare);
        change.serve();
        if (isHurried) {
            openSubjects();
        }
        Predicate<TopicView> isDue = topic -> isSealed(topic) && isPrepared(topic) && !left.containsKey(topic.name());
        change.step(() -> left.putAll(gaps.write(topics(isDue))));
        left.putAll(Marks.changeAll(change, isDue, gaps::opening));
        change.step(() -> {
            var topics = change.catalog.topics().values();
            var closed = topics.stream()
                    .filter(standby::isLeftClosed)
                    .map(TopicView::name)
                    .toList();
            left.keySet().retainAll(Set.copyOf(closed));
            closed.forEach(name -> left.putIfAbsent(name, barrier.waiting().getOrDefault(name, "it is not ready")));
            readers.resume();
            gaps.recordJobs();
            leftovers.putJobs(topics);
        });
        return left;
    }

    /// The write at the end also proves that no other command has taken over since the topics were marked.
    private void prepare() throws RoleChangeFailed {
        var unprepared = topics(topic -> standby.isLeftClosed(topic) && !isPrepared(topic));
        var ready = unprepared.stream()
                .filter(topic -> barrier.passed().containsKey(topic.name()))
                .toList();
        var names = unprepared.stream()
                .map(TopicView::name)
                .filter(name -> !barrier.passed().containsKey(name))
                .toList();
        var forks = new Changes();
        var failed = new TreeMap<String, String>();
        if (change.role().getWasStandby()) {
            if (!change.role().getPrepared()) {
                // Older forks would describe topics that have been deleted or have stopped since.
                forks.removeAll(Kind.FORK, change.log.state());
            }
            ready.forEach(topic -> fork(topic).ifPresent(fork -> forks.put(Kind.FORK, topic.name(), fork)));
            gaps.plan(ready, barrier.passed(), forks);
            ready.forEach(topic -> late.report(topic, ends(topic)));
            if (!ready.isEmpty() || !change.role().getPrepared()) {
                var report = readers.setUp(ready, barrier.passed(), Set.copyOf(names));
                leftovers.add(report);
                failed.putAll(report.failedQueues());
            }
        }
        change.write(
                forks,
                role -> role.setPrepared(true)
                        .clearUnpreparedTopics()
                        .addAllUnpreparedTopics(names)
                        .addAllUnpreparedQueues(failed.keySet()));
        leftovers.addQueues(failed);
    }

    private Optional<MirrorEnds> fork(TopicView topic) {
        return standby.entry(topic)
                .filter(entry -> entry.getState() == MirroredTopicState.MIRRORED_TOPIC_STATE_FOLLOWING)
                // A former primary's topic has no checked offsets until `run` has found it within the last fork.
                .filter(entry -> entry.getPartitionsCount() > 0)
                .map(entry -> MirrorEnds.newBuilder()
                        .setTopicId(topic.id())
                        .setSourceTopicId(entry.getSourceTopicId())
                        .addAllOffsets(late.agreedEnds(topic, ends(topic)))
                        .setMillis(Instant.now().toEpochMilli())
                        .build());
    }

    private List<Long> ends(TopicView topic) {
        return Objects.requireNonNull(barrier.passed().get(topic.name())).ends();
    }

    /// A closed registry gives out no id, so the topics need not wait for one that fails.
    private void openSubjects() throws RoleChangeFailed {
        var role = change.role();
        if (role.getSubjectsOpen()) {
            return;
        }
        try {
            new StandbySubjects(change.site, change.log)
                    .open(role.getWasStandby() && role.getSourceDemotion().isEmpty());
        } catch (ProblemException | StateConflict e) {
            failures.add("the schema registry is still closed (" + e.getMessage() + ")");
            return;
        }
        change.step(() -> change.write(new Changes(), progress -> progress.setSubjectsOpen(true)));
    }

    private List<TopicView> topics(Predicate<TopicView> selected) {
        return change.catalog.topics().values().stream().filter(selected).toList();
    }

    private boolean isSealed(TopicView topic) {
        return standby.isLeftClosed(topic) && topic.isMarked(MirrorMark.State.PROMOTED);
    }

    private boolean isPrepared(TopicView topic) {
        var role = change.role();
        return !role.getWasStandby()
                || (role.getPrepared() && !role.getUnpreparedTopicsList().contains(topic.name()));
    }
}
