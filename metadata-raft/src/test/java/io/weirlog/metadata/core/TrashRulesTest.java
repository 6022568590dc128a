package io.weirlog.metadata.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.HostPattern;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.NewTopic;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.metadata.controller.TrashExpiry;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.metadata.image.TrashTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TrashRulesTest {
    private static final long HOUR = 3_600_000;
    private static final long DAY = 24 * HOUR;
    private static final long NOW = 1_000 * DAY;

    private final Cluster cluster = new Cluster();

    @AfterEach
    void theSnapshotHasTheTable() throws Exception {
        assertEquals(
                trash(),
                SnapshotCodec.decode(SnapshotCodec.encode(cluster.state())).trash());
    }

    @Test
    void onlyAClusterThatBeginsAtLevelFiveHasItByDefault() {
        found();
        assertEquals(DAY, trash().keepMillis());
        assertEquals(List.of(), cluster.state().settings());

        var upgraded = new Cluster();
        upgraded.raiseLevel(4);
        upgraded.accepted(keep("2h"));
        assertEquals(TrashTable.EMPTY, upgraded.state().trash());
        upgraded.raiseLevel(5);
        assertEquals(2 * HOUR, upgraded.state().trash().keepMillis());
        upgraded.accepted(new MetadataCommand.AlterSettings(
                request(), Optional.empty(), Map.of(), Set.of(TrashRules.KEEP_KEY), OptionalLong.empty(), 0));
        assertFalse(upgraded.state().trash().isOn());
    }

    @Test
    void switchingItOffForgetsAllButErasures() {
        found();
        var live = create("live", Map.of());
        var gone = create("gone", Map.of());
        alter(live, "retention.ms", "30");
        change(new TrashRequest.Erase(List.of(new TrashRequest.Erasure(live, Map.of(0, 7L, 9, 7L))), 0));
        change(new TrashRequest.Erase(List.of(new TrashRequest.Erasure(live, Map.of(0, 3L))), 0));
        delete(gone);
        assertEquals("gone", trash().deletedTopic(gone).orElseThrow().name());
        assertEquals(Map.of("retention.ms", "604800000"), formerConfigs(live));

        cluster.accepted(keep("0"));

        assertEquals(Optional.empty(), trash().entry(gone));
        assertEquals(Map.of(), formerConfigs(live));
        assertEquals(Map.of(0, 7L), trash().entry(live).orElseThrow().erasedBefore());
        delete(live);
        assertEquals(0, trash().entries().count());
    }

    @Test
    void onlyARequestFromLevelSevenOnIsRecordedAsAnErasure() {
        found();
        erase(deleted("early"), false);
        cluster.raiseLevel(7);
        erase(deleted("crowded"), true);
        erase(create("live", Map.of()), false);
        erase(abandon(deleted("source"), false), false);
        var erased = deleted("erased");
        erase(erased, false);
        cluster.accepted(keep("0"));
        deleted("untrashed");
        var erasedWithoutTrash = deleted("secret");
        erase(erasedWithoutTrash, false);

        assertEquals(Set.of(erased, erasedWithoutTrash), trash().erased());
    }

    private TopicId deleted(String name) {
        var id = create(name, Map.of());
        delete(id);
        return id;
    }

    private void erase(TopicId id, boolean makesRoom) {
        change(new TrashRequest.Erase(
                List.of(new TrashRequest.Erasure(id, Map.of())), cluster.state().index(), makesRoom));
    }

    @Test
    void theMostGenerousConfigsOutlastManyChanges() {
        found();
        var id = create("t", Map.of("retention.ms", "1000"));
        alter(id, "retention.ms", "5000");
        assertEquals(Optional.empty(), trash().entry(id));
        for (int millis = 30; millis > 10; millis--) {
            alter(id, "retention.ms", "" + millis);
        }
        alter(id, "retention.bytes", "1");
        assertEquals(Map.of("retention.ms", "5000", "retention.bytes", "-1"), formerConfigs(id));
        assertEquals(8, trash().entry(id).orElseThrow().formers().size());
        alter(id, "retention.ms", "2000");
        assertEquals("5000", generous(id).text("retention.ms"));
    }

    @Test
    void aTopicThatDeletedNothingByAgeCountsAsUnlimited() {
        found();
        var compacted = create("c", Map.of("cleanup.policy", "compact"));
        alter(compacted, "cleanup.policy", "delete");
        assertEquals(Map.of("cleanup.policy", "compact"), formerConfigs(compacted));
        assertEquals("-1", generous(compacted).text("retention.ms"));

        var jobs = create("j", Map.of("retention.queue", "mail"));
        alter(jobs, "retention.ms", "1");
        assertEquals("mail", generous(jobs).text("retention.queue"));
        alter(jobs, "retention.queue", "typo");
        assertEquals("", generous(jobs).text("retention.queue"));
        assertEquals("-1", generous(jobs).text("retention.ms"));
        assertEquals(Map.of("retention.ms", "604800000"), formerConfigs(jobs));
        alter(jobs, "retention.queue", "");
        assertEquals("mail", formerConfigs(jobs).get("retention.queue"));
    }

    @Test
    void formerConfigsNeverEndCompaction() {
        found();
        var id = create("t", Map.of());
        alter(id, "cleanup.policy", "compact");
        assertEquals(Map.of(), formerConfigs(id));
        assertEquals("compact", generous(id).text("cleanup.policy"));

        var other = create("u", Map.of("cleanup.policy", "compact"));
        alter(other, "cleanup.policy", "compact,delete");
        assertEquals(Map.of("cleanup.policy", "compact"), formerConfigs(other));
    }

    @Test
    void emptyingSparesADeletionThatItsProposerHasNotSeen() {
        found();
        var id = create("t", Map.of());
        long seen = cluster.state().index();
        delete(id);
        var erasures = List.of(new TrashRequest.Erasure(id, Map.of(0, 4L)));
        change(new TrashRequest.Erase(erasures, seen));
        assertTrue(trash().deletedTopic(id).isPresent());
        assertEquals(new Offset(4), trash().erasedBefore(new TopicPartition(id, 0)));
        change(new TrashRequest.Erase(erasures, cluster.state().index()));
        assertEquals(Optional.empty(), trash().entry(id));
    }

    @Test
    void theOldestTopicsGoBeyondTheBound() {
        found();
        var first = create("first", Map.of());
        delete(first);
        for (int i = 0; i < MetadataLimits.TRASH_PARTITIONS_MAX / 10_000; i++) {
            assertTrue(trash().deletedTopic(first).isPresent());
            var id = new TopicId(UUID.randomUUID());
            cluster.accepted(new MetadataCommand.CreateTopic(request(), "wide", id, 10_000, 1, Map.of()));
            delete(id);
        }
        assertEquals(Optional.empty(), trash().entry(first));
        assertEquals(MetadataLimits.TRASH_PARTITIONS_MAX, trash().deletedPartitions());
    }

    @Test
    void aRestoreHasOneTargetAndErasesOnlyIfItIsComplete() throws Exception {
        found();
        var source = create("t", Map.of());
        delete(source);
        var lossy = begin(source, "t", true);
        assertEquals(lossy, CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(lossy))));
        cluster.accepted(lossy);
        var target = trash().entry(source).orElseThrow().restore().orElseThrow().target();
        assertEquals(
                RejectReason.TOPIC_ALREADY_EXISTS,
                cluster.rejection(begin(source, "other", false)).reason());
        change(new TrashRequest.Sweep(NOW, Long.MAX_VALUE));
        finish(source, target);
        assertEquals(Map.of(), topic(target).configs());
        assertTrue(trash().deletedTopic(source).isPresent());

        var abandoned = new NewTopic("abandoned", new TopicId(UUID.randomUUID()), 1, 1, Map.of("importing", "true"));
        change(new TrashRequest.BeginRestore(source, abandoned, false));
        delete(abandoned.topicId());
        var late = new MetadataCommand.AlterTrash(request(), new TrashRequest.BeginRestore(source, abandoned, true));
        assertEquals(RejectReason.TOPIC_ID_IN_USE, cluster.rejection(late).reason());
        cluster.accepted(begin(source, "whole", false));
        finish(source, cluster.state().topics().byName("whole").orElseThrow().id());
        assertEquals(Optional.empty(), trash().entry(source));
        assertEquals(Map.of(), trash().sources());
    }

    @Test
    void fromLevelSixADeletedCopyThatLacksNothingRemembersItsSource() {
        found();
        var source = create("t", Map.of());
        delete(source);
        abandon(source, false);
        cluster.raiseLevel(6);
        abandon(source, true);
        assertEquals(Map.of(), trash().deletedCopies());

        var copy = abandon(source, false);
        change(new TrashRequest.Sweep(NOW, 0));

        assertEquals(Map.of(source, List.of(copy)), trash().deletedCopies());
    }

    @Test
    void aDeletedCopyStaysWhileARestoreOfItsSourceIsUnfinished() {
        found();
        cluster.raiseLevel(6);
        var source = create("t", Map.of());
        delete(source);
        var copy = abandon(source, false);
        cluster.accepted(begin(source, "second", false));

        var expiry = new TrashExpiry();
        assertTrue(sweeps(expiry, NOW, 0));
        assertFalse(sweeps(expiry, NOW + 2 * DAY, 2 * DAY));
        change(new TrashRequest.Sweep(NOW, Long.MAX_VALUE));
        for (int i = 0; i < MetadataLimits.TRASH_PARTITIONS_MAX / 10_000; i++) {
            var id = new TopicId(UUID.randomUUID());
            cluster.accepted(new MetadataCommand.CreateTopic(request(), "wide", id, 10_000, 1, Map.of()));
            delete(id);
        }
        assertTrue(trash().deletedTopic(copy).isPresent());

        finish(source, cluster.state().topics().byName("second").orElseThrow().id());
        change(new TrashRequest.Sweep(NOW, Long.MAX_VALUE));
        assertEquals(Optional.empty(), trash().entry(copy));
    }

    private TopicId abandon(TopicId source, boolean lacksRecords) {
        cluster.accepted(begin(source, "copy", lacksRecords));
        var copy = cluster.state().topics().byName("copy").orElseThrow().id();
        delete(copy);
        return copy;
    }

    @Test
    void entriesExpireByTheMonotonicClock() {
        found();
        var expiry = new TrashExpiry();
        assertFalse(sweeps(expiry, NOW, 0));
        var id = create("t", Map.of());
        delete(id);
        assertTrue(sweeps(expiry, NOW, 0));
        assertFalse(sweeps(expiry, NOW + 400 * DAY, DAY - 1));

        var restarted = new TrashExpiry();
        assertFalse(sweeps(restarted, NOW + 400 * DAY, 0));
        assertFalse(sweeps(restarted, NOW + 400 * DAY, HOUR - 1));
        assertTrue(restarted
                .tick(MetadataImage.of(cluster.state()), NOW + 400 * DAY, HOUR)
                .isPresent());

        assertTrue(sweeps(expiry, 0, DAY));
        assertEquals(Optional.empty(), trash().entry(id));
        assertFalse(sweeps(expiry, NOW, 2 * DAY));
    }

    @Test
    void aClockThatWasAheadAtTheFirstSightingExpiresNothingOnceItIsCorrected() {
        found();
        var id = create("t", Map.of());
        delete(id);
        assertTrue(sweeps(new TrashExpiry(), NOW, 0));

        var successor = new TrashExpiry();
        assertFalse(sweeps(successor, NOW + 10 * DAY + 2 * HOUR, 0));
        assertFalse(sweeps(successor, NOW + 3 * HOUR, HOUR));
        assertFalse(sweeps(successor, NOW + DAY - 1, 22 * HOUR - 1));
        assertTrue(sweeps(successor, NOW + DAY, 22 * HOUR));
        assertEquals(Optional.empty(), trash().entry(id));
    }

    @Test
    void nothingExpiresInARecovery() {
        found();
        var expiry = new TrashExpiry();
        var id = create("t", Map.of());
        delete(id);
        assertTrue(sweeps(expiry, NOW, 0));
        cluster.accepted(new MetadataCommand.AlterHistory(request(), new HistoryRequest.Open(Optional.empty(), NOW)));
        assertFalse(sweeps(expiry, NOW + 2 * DAY, 2 * DAY));
        change(new TrashRequest.Sweep(NOW, Long.MAX_VALUE));
        assertTrue(trash().deletedTopic(id).isPresent());
    }

    @Test
    void levelSevenDefersCompactionUntilTheFormerPolicyExpires() {
        found();
        var id = create("t", Map.of());
        var compacted = create("compacted", Map.of("cleanup.policy", "compact"));
        alter(id, "cleanup.policy", "compact");
        alter(compacted, "cleanup.policy", "compact,delete");
        assertFalse(TrashRules.defersCompaction(cluster.state(), topic(id)));

        cluster.raiseLevel(7);
        var expiry = new TrashExpiry();
        sweeps(expiry, NOW, 0);
        sweeps(expiry, NOW + DAY - 1, DAY - 1);
        assertTrue(TrashRules.defersCompaction(cluster.state(), topic(id)));
        assertFalse(TrashRules.defersCompaction(cluster.state(), topic(compacted)));

        sweeps(expiry, NOW + DAY, DAY);
        assertFalse(TrashRules.defersCompaction(cluster.state(), topic(id)));
    }

    private boolean sweeps(TrashExpiry expiry, long wallMillis, long monotonicMillis) {
        var sweep = expiry.tick(MetadataImage.of(cluster.state()), wallMillis, monotonicMillis);
        sweep.ifPresent(this::change);
        return sweep.isPresent();
    }

    @Test
    void aDeletedTopicKeepsItsDenialsAndItsOwnersRulesFirst() {
        found();
        var denial = new AccessRule(
                ResourcePattern.literal(ResourceType.TOPIC, "t"), "zoe", HostPattern.ANY, Operation.READ, false);
        var owner = allow("yves", "t", Operation.ALL);
        var rules = new ArrayList<>(
                List.of(denial, owner, allow("ann", "*", Operation.ALL), allow("bob", "u", Operation.ALL)));
        for (int number = 0; number < MetadataLimits.TRASH_TOPIC_RULES_MAX; number++) {
            rules.add(allow("reader-" + number, "t", Operation.READ));
        }
        cluster.accepted(new MetadataCommand.AlterAccess(request(), new AccessRequest.AlterRules(List.of(), rules)));
        var older = create("t", Map.of());
        delete(older);
        cluster.raiseLevel(Feature.TRASHED_RULES.since());
        var id = create("t", Map.of());
        delete(id);

        assertEquals(Optional.empty(), trash().rules(older));
        var kept = trash().rules(id).orElseThrow();
        assertEquals(List.of(denial, owner), kept.subList(0, 2));
        assertEquals(MetadataLimits.TRASH_TOPIC_RULES_MAX, kept.size());
    }

    private static AccessRule allow(String user, String topic, Operation operation) {
        return new AccessRule(
                ResourcePattern.literal(ResourceType.TOPIC, topic), user, HostPattern.ANY, operation, true);
    }

    private void found() {
        cluster.raiseLevel(5);
        cluster.register(1);
    }

    private TrashTable trash() {
        return cluster.state().trash();
    }

    private TopicImage topic(TopicId id) {
        return cluster.state().topics().byId(id).orElseThrow();
    }

    private Map<String, String> formerConfigs(TopicId id) {
        return TrashRules.formerConfigs(trash(), topic(id));
    }

    private EffectiveConfigs generous(TopicId id) {
        return TopicConfigs.effective(TrashRules.generousConfigs(trash(), topic(id)));
    }

    private TopicId create(String name, Map<String, String> configs) {
        var id = new TopicId(UUID.randomUUID());
        cluster.accepted(new MetadataCommand.CreateTopic(request(), name, id, 1, 1, configs));
        return id;
    }

    private void delete(TopicId id) {
        cluster.accepted(new MetadataCommand.DeleteTopic(request(), id));
    }

    private void alter(TopicId id, String key, String value) {
        cluster.accepted(
                new MetadataCommand.AlterTopicConfigs(request(), new TopicRef.ById(id), Map.of(key, value), Set.of()));
    }

    private void change(TrashRequest change) {
        cluster.accepted(new MetadataCommand.AlterTrash(request(), change));
    }

    private static MetadataCommand begin(TopicId source, String name, boolean lacksRecords) {
        var topic = new NewTopic(name, new TopicId(UUID.randomUUID()), 1, 1, Map.of("importing", "true"));
        return new MetadataCommand.AlterTrash(request(), new TrashRequest.BeginRestore(source, topic, lacksRecords));
    }

    private void finish(TopicId source, TopicId target) {
        change(new TrashRequest.FinishRestore(
                new TrashRequest.Erasure(source, Map.of()),
                target,
                cluster.state().index()));
    }

    private static MetadataCommand keep(String value) {
        return new MetadataCommand.AlterSettings(
                request(), Optional.empty(), Map.of(TrashRules.KEEP_KEY, value), Set.of(), OptionalLong.empty(), 0);
    }

    private static RequestId request() {
        return new RequestId(UUID.randomUUID());
    }
}
