package io.weirlog.metadata.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.NewTopic;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.RestoreStep;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.metadata.image.CheckpointId;
import io.weirlog.metadata.image.TopicOrigin;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ArchiveRulesTest {
    private static final String ENABLE = TopicConfigs.REMOTE_STORAGE_ENABLE;
    private static final Map<String, String> ON = Map.of(ENABLE, "true");
    private static final LeaderEpoch FIRST = new LeaderEpoch(0);

    private final Cluster cluster = new Cluster();
    private final TopicPartition id;

    ArchiveRulesTest() {
        cluster.raiseLevel(3);
        cluster.register(1, 2);
        assertTrue(cluster.rejection(Commands.create("t", 1, 2, ON)).message().contains("has no archive"));
        cluster.accepted(command(new ArchiveRequest.Claim("own")));
        id = new TopicPartition(cluster.create("t", 2, ON), 0);
        assertTrue(commit(FIRST, head("own/m", 10, ArchiveHead.NO_VERSION)));
    }

    @Test
    void aHeadMovesOnlyForwardAndForTheCurrentEpochAndVersion() {
        long version = head().version();
        assertFalse(commit(FIRST, head("own/m", 20, version - 1)));
        assertFalse(commit(FIRST, head("own/m", 9, version)));
        cluster.fence(cluster.partition().leader().orElseThrow().value());
        int answers = cluster.state().requests().answers().size();

        assertFalse(commit(FIRST, head("own/m", 20, version)));
        assertEquals(
                RejectReason.STALE_ARCHIVE_HEAD, cluster.rejection(advance(5)).reason());
        assertTrue(commit(FIRST.next(), head("own/m", 20, version)));
        assertEquals(head("own/m", 20, cluster.state().index()), head());
        assertEquals(answers, cluster.state().requests().answers().size());
    }

    @Test
    void aDeletionFailsAnUploadOnlyIfItReachesTheEnd() {
        var upload = head("own/m", 20, head().version());
        cluster.accepted(advance(5));
        cluster.accepted(advance(3));
        assertTrue(commit(FIRST, upload));
        assertEquals(new Offset(5), head().start());

        upload = head("own/m", 30, head().version());
        cluster.accepted(advance(25));
        assertEquals(
                ArchiveHead.emptyAt(
                        new Offset(25), Optional.of(FIRST), cluster.state().index()),
                head());
        assertFalse(commit(FIRST, upload));
    }

    @Test
    void switchingOffNeedsConsentAndFencesUploads() {
        var upload = head("own/m", 20, head().version());
        assertTrue(
                cluster.rejection(alter(Map.of(ENABLE, "false"))).message().contains("remote.log.delete.on.disable"));
        cluster.accepted(alter(Map.of(ENABLE, "false", "remote.log.delete.on.disable", "true")));
        assertEquals(Optional.empty(), cluster.topic().archiveHead(0));
        assertFalse(commit(FIRST, upload.withVersion(ArchiveHead.NO_VERSION)));
        cluster.accepted(alter(ON));
        assertFalse(commit(FIRST, upload));
    }

    private MetadataCommand switchOffAtLevelFour() {
        cluster.raiseLevel(4);
        cluster.accepted(alter(Map.of(ENABLE, "false", "remote.log.delete.on.disable", "true")));
        return completion();
    }

    private MetadataCommand completion() {
        return SwitchOffRules.completion(Commands.request(), cluster.topic());
    }

    @Test
    void aSwitchOffKeepsTheHeadsUntilACurrentCheckCompletesIt() {
        var beforeElection = switchOffAtLevelFour();
        cluster.fence(cluster.partition().leader().orElseThrow().value());
        assertEquals(
                RejectReason.STALE_ARCHIVE_HEAD,
                cluster.rejection(beforeElection).reason());
        var beforeChange = completion();
        cluster.accepted(alter(Map.of("remote.log.delete.on.disable", "false", "local.retention.ms", "-1")));
        assertEquals(
                RejectReason.STALE_ARCHIVE_HEAD, cluster.rejection(beforeChange).reason());
        assertEquals(new Offset(10), head().end());

        cluster.accepted(completion());

        assertEquals(Optional.empty(), cluster.topic().archiveHead(0));
    }

    @Test
    void aClusterDefaultDoesNotForceAPendingSwitchOff() {
        switchOffAtLevelFour();
        cluster.accepted(new MetadataCommand.FinalizeFeatureLevel(Commands.request(), 5));
        var settings = Map.of("cluster.defaults", "safe", "topic.defaults.local.retention.bytes", "0");

        cluster.accepted(new MetadataCommand.AlterSettings(
                Commands.request(), Optional.empty(), settings, Set.of(), OptionalLong.empty(), 0));

        assertTrue(SafeDefaults.covers(cluster.state(), cluster.topic()));
        assertEquals(
                OptionalLong.empty(),
                TopicConfigs.effective(cluster.topic().configs()).localRetentionBytes());
    }

    @Test
    void aPendingSwitchOffCanBeCancelledOrForced() {
        var late = switchOffAtLevelFour();
        cluster.accepted(alter(ON));
        cluster.rejection(late);
        cluster.accepted(alter(Map.of(ENABLE, "false")));
        assertEquals(new Offset(10), head().end());

        cluster.accepted(alter(Map.of("local.retention.bytes", "0")));

        assertEquals(Optional.empty(), cluster.topic().archiveHead(0));
    }

    @Test
    void aRecoveryHoldsAPendingSwitchOff() {
        switchOffAtLevelFour();
        cluster.accepted(
                new MetadataCommand.AlterHistory(Commands.request(), new HistoryRequest.Open(Optional.empty(), 0)));
        assertEquals(
                RejectReason.INVALID_RECOVERY, cluster.rejection(completion()).reason());
    }

    @Test
    void aRestoreDropsTheConfigsOfAPendingSwitchOffThatContradictAnArchive() {
        switchOffAtLevelFour();
        cluster.accepted(alter(Map.of("local.retention.ms", "9000", "retention.ms", "5000")));
        cluster.accepted(alter(Map.of("local.retention.bytes", "7000", LenientConfigs.COPY_DISABLE, "true")));
        var configs = SwitchOffRules.cancelled(cluster.topic());
        cluster.accepted(Commands.create("restored", 1, 2, configs));
        assertEquals("7000", configs.get("local.retention.bytes"));
    }

    @Test
    void contradictoryConfigsAreRefused() {
        for (var configs : List.of(
                Map.of("cleanup.policy", "compact"),
                Map.of("remote.log.copy.disable", "true"),
                Map.of("local.retention.ms", "-1"),
                Map.of("local.retention.ms", "soon"),
                Map.of("local.retention.bytes", "2", "retention.bytes", "1"))) {
            assertEquals(
                    RejectReason.INVALID_CONFIG,
                    cluster.rejection(alter(configs)).reason());
        }
        assertTrue(cluster.rejection(Commands.create("__delayed", 1, 1, ON))
                .message()
                .contains("internal topic"));
    }

    @Test
    void aDeletedTopicComesBackOnceAndUntilItIsForgotten() throws Exception {
        var last = head();
        cluster.accepted(Commands.delete("t"));
        assertSnapshotHasAll();
        cluster.accepted(command(new ArchiveRequest.Forget(cluster.state().index() - 1)));
        cluster.accepted(command(new ArchiveRequest.UndeleteTopic(topic("t"), id.topicId())));

        assertEquals(last.withVersion(cluster.state().index()), head());
        assertEquals(id.topicId(), cluster.topic().archive().id());
        assertEquals(FIRST.next(), cluster.partition().leaderEpoch());
        assertSnapshotHasAll();
        refuse(new ArchiveRequest.UndeleteTopic(topic("u"), id.topicId()), "no deleted topic");

        var second = cluster.topic().id();
        cluster.accepted(Commands.delete("t"));
        cluster.accepted(command(new ArchiveRequest.Forget(cluster.state().index())));
        refuse(new ArchiveRequest.UndeleteTopic(topic("u"), second), "no deleted topic");
    }

    @Test
    void aRestoreNamesOnlyObjectsThatNoOtherTopicOrSweepOwns() {
        refuse(restore("u", Map.of(0, head("own/m", 5, 99))), "deletes the unused objects");
        refuse(restore("u", Map.of(1, head("old/m", 5, 99))), "more partitions");
        var heads = Map.of(0, head("old/m", 5, 99));
        cluster.accepted(command(restore("u", heads)));
        assertEquals(5_000, cluster.state().nextProducerId());
        refuse(restore("v", heads), "already continues");

        refuse(new ArchiveRequest.Adopt("own"), "another cluster");
        refuse(new ArchiveRequest.Adopt(".."), "not the name");
        cluster.accepted(command(new ArchiveRequest.Adopt("old")));
        cluster.accepted(command(new ArchiveRequest.Claim("late")));
        assertEquals(List.of("own", "old"), cluster.state().archives().sweptPrefixes());
        refuse(restore("v", heads), "deletes the unused objects");
    }

    @Test
    void aRecordedRestoreKeepsItsEndsAndLeavesADeletedTopicItsFolder() throws Exception {
        var source = new TopicId(new UUID(9, 9));
        var origin = Optional.of(
                new TopicOrigin("old", new CheckpointId(1, 7, 0), source, "t", Map.of(), List.of(source), false, true));
        Supplier<ArchiveRequest> restore = () -> new ArchiveRequest.RestoreTopic(
                topic("t"), source, Map.of(0, head("old/m", 5, 99)), FIRST.next(), 0, origin);
        cluster.accepted(Commands.delete("t"));
        refuse(restore.get(), "feature level 4");
        beginRestore();
        cluster.accepted(command(restore.get()));
        assertEquals(source, cluster.topic().archive().id());
        assertEquals(
                new Offset(5), cluster.topic().archive().origin().orElseThrow().end(0));
        assertTrue(cluster.topic().archive().origin().orElseThrow().staysClosed());
        cluster.accepted(alter(Map.of("importing", "false")));
        var first = cluster.topic().id();
        cluster.accepted(Commands.delete("t"));
        assertEquals(
                Set.of(source.value()),
                cluster.state().archives().restores().of("old").orElseThrow().deletedTopics());

        cluster.accepted(command(restore.get()));
        assertEquals(cluster.topic().id(), cluster.topic().archive().id());
        assertSnapshotHasAll();
        cluster.accepted(command(new ArchiveRequest.UndeleteTopic(topic("u"), first)));
    }

    @Test
    void aRestoreAddsAnEntryOnlyOnce() throws Exception {
        var add = new ArchiveRequest.RecordRestore(
                new RestoreStep.Entries("old", List.of(1L), false), Optional.of(new AccessRequest.CreateRole("r")));
        refuse(add, "feature level 4");
        beginRestore();
        cluster.accepted(command(add));
        cluster.accepted(new MetadataCommand.AlterAccess(Commands.request(), new AccessRequest.DeleteRole("r")));
        for (var step : List.of(
                new RestoreStep.Begun("old", new CheckpointId(2, 7, 0)),
                new RestoreStep.Entries("old", List.of(), true))) {
            cluster.accepted(command(new ArchiveRequest.RecordRestore(step, Optional.empty())));
            cluster.accepted(command(add));
            assertFalse(cluster.state().access().roles().exists("r"));
            assertSnapshotHasAll();
        }
    }

    @Test
    void aRestoredTopicHasExactlyTheMarksOfItsSource() throws Exception {
        beginRestore();
        var type = TopicConfigs.COMPRESSION_TYPE;
        for (var configs : List.of(
                Map.of(type, "zstd"),
                Map.of(type, "zstd", TopicConfigs.LEADERS_COMPRESS, "true", TopicConfigs.ONCE_COMPACTED, "true"))) {
            cluster.accepted(Commands.delete("t"));
            var topic = Commands.create("t", 1, 1, configs).topic();
            cluster.accepted(command(
                    new ArchiveRequest.RestoreTopic(topic, topic.topicId(), Map.of(), FIRST, 0, Optional.empty())));
            assertEquals(configs, cluster.topic().configs());
            assertSnapshotHasAll();
        }
    }

    private void beginRestore() {
        cluster.raiseLevel(4);
        cluster.accepted(command(new ArchiveRequest.RecordRestore(
                new RestoreStep.Begun("old", new CheckpointId(1, 7, 0)), Optional.empty())));
    }

    private void assertSnapshotHasAll() throws Exception {
        var state = cluster.state();
        var read = SnapshotCodec.decode(SnapshotCodec.encode(state));
        assertEquals(state.archives(), read.archives());
        assertEquals(state.topics().byName("t"), read.topics().byName("t"));
    }

    private void refuse(ArchiveRequest request, String expected) {
        var message = cluster.rejection(command(request)).message();
        assertTrue(message.contains(expected), message);
    }

    private static ArchiveRequest restore(String name, Map<Integer, ArchiveHead> heads) {
        return new ArchiveRequest.RestoreTopic(
                topic(name), new TopicId(new UUID(9, 9)), heads, FIRST.next(), 5_000, Optional.empty());
    }

    private static NewTopic topic(String name) {
        return Commands.create(name, 1, 1, ON).topic();
    }

    private boolean commit(LeaderEpoch epoch, ArchiveHead head) {
        return !cluster.apply(
                        command(new ArchiveRequest.Commit(List.of(new ArchiveRequest.HeadChange(id, epoch, head)))))
                .events()
                .isEmpty();
    }

    private MetadataCommand advance(long start) {
        return command(new ArchiveRequest.AdvanceStart(id, FIRST, new Offset(start), Optional.of(FIRST)));
    }

    private ArchiveHead head() {
        return cluster.topic().archiveHead(0).orElseThrow();
    }

    private static ArchiveHead head(String key, long end, long version) {
        return new ArchiveHead(
                Offset.ZERO,
                new Offset(end),
                Optional.of(FIRST),
                version,
                Optional.of(new ArchiveHead.Contents(key, 1, 2, new Offset(end), 1, 2)));
    }

    private static MetadataCommand alter(Map<String, String> configs) {
        return new MetadataCommand.AlterTopicConfigs(Commands.request(), new TopicRef.ByName("t"), configs, Set.of());
    }

    private static MetadataCommand command(ArchiveRequest request) {
        return new MetadataCommand.AlterArchive(Commands.request(), request);
    }
}
