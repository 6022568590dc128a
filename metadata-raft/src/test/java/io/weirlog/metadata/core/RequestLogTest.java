package io.weirlog.metadata.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.TopicId;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.command.TopicRef;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// Requests that come again under the same id.
class RequestLogTest {
    private final Cluster cluster = new Cluster();
    private final RequestId request = Commands.request();

    @Test
    void aTopicIsCreatedOnceItsBrokersAreThere() {
        finalizeLevel();
        cluster.register(1);
        var rejected = cluster.rejection(create("t", 2));
        assertEquals(RejectReason.INVALID_REPLICATION_FACTOR, rejected.reason());
        cluster.register(2);
        var created = cluster.accepted(create("t", 2));
        assertEquals(created.reply(), cluster.accepted(create("t", 2)).reply(), "a retry gets the first answer");
    }

    @Test
    void whatIsWrongInItselfStaysRefused() {
        finalizeLevel();
        cluster.register(1);
        cluster.rejection(create("no/good", 2));
        cluster.register(2);
        assertEquals(
                cluster.rejection(create("no/good", 2)), cluster.rejection(create("no/good", 2)), "the first answer");
    }

    /// An attempt that was thought lost may come later than the one that was answered.
    @Test
    void aDeletionThatWasRefusedDoesNotHappenLater() {
        finalizeLevel();
        cluster.register(1);
        var delete = new MetadataCommand.DeleteTopic(request, "t");
        assertEquals(RejectReason.TOPIC_NOT_FOUND, cluster.rejection(delete).reason());
        cluster.create("t", 1, Map.of());
        assertEquals(RejectReason.TOPIC_NOT_FOUND, cluster.rejection(delete).reason());
    }

    @Test
    void anotherRequestUnderTheSameIdIsToldSo() throws Exception {
        finalizeLevel();
        cluster.register(1);
        cluster.accepted(create("t", 1));
        var restored = SnapshotCodec.decode(SnapshotCodec.encode(cluster.state()));
        for (var other : List.of(create("other", 1), new MetadataCommand.DeleteTopic(request, "t"))) {
            assertEquals(
                    RejectReason.REQUEST_ID_REUSED, cluster.rejection(other).reason());
            var applied = MetadataMachine.apply(restored, restored.index() + 1, other);
            assertEquals(
                    RejectReason.REQUEST_ID_REUSED,
                    assertInstanceOf(MetadataReply.Rejected.class, applied.reply())
                            .reason());
        }
        assertTrue(cluster.state().topics().byName("t").isPresent());
    }

    private MetadataCommand deleteBy(long owner, String topic) throws Exception {
        var command = new MetadataCommand.DeleteTopic(new RequestId(request.value(), OptionalLong.of(owner)), topic);
        return CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command)));
    }

    @Test
    void eachUserHasIdsOfTheirOwn() throws Exception {
        cluster.raiseLevel(3);
        cluster.register(1);
        cluster.create("a", 1, Map.of());
        cluster.create("b", 1, Map.of());
        var first = cluster.accepted(deleteBy(1, "a")).reply();
        cluster.accepted(deleteBy(2, "b"));
        assertTrue(cluster.state().topics().byName("b").isEmpty());
        assertEquals(
                RejectReason.REQUEST_ID_REUSED,
                cluster.rejection(deleteBy(1, "b")).reason());
        var restored = SnapshotCodec.decode(SnapshotCodec.encode(cluster.state()));
        assertEquals(
                first,
                MetadataMachine.apply(restored, restored.index() + 1, deleteBy(1, "a"))
                        .reply());
        var third = MetadataMachine.apply(restored, restored.index() + 1, deleteBy(3, "b"))
                .reply();
        assertEquals(
                RejectReason.TOPIC_NOT_FOUND,
                assertInstanceOf(MetadataReply.Rejected.class, third).reason());
    }

    /// Voters of 0.2.0 do not read the owner, and must decide the same.
    @Test
    void idsAreSharedBelowTheThirdLevelAndARetryAfterTheUpgradeIsRecognised() throws Exception {
        cluster.raiseLevel(2);
        cluster.register(1);
        cluster.create("a", 1, Map.of());
        var first = cluster.accepted(deleteBy(1, "a")).reply();
        assertEquals(
                RejectReason.REQUEST_ID_REUSED,
                cluster.rejection(deleteBy(2, "b")).reason());
        cluster.raiseLevel(3);
        assertEquals(first, cluster.accepted(deleteBy(1, "a")).reply());
    }

    /// One broker has a default for the config that the client deletes, another has none.
    @Test
    void aChangeOfConfigsIsTheSameThroughEveryBroker() {
        finalizeLevel();
        cluster.register(1);
        cluster.create("t", 1, Map.of("retention.ms", "1"));
        var done = cluster.accepted(alter(Map.of("retention.ms", "5"), Set.of("flush.ms")));
        assertEquals(
                done.reply(),
                cluster.accepted(alter(Map.of(), Set.of("flush.ms", "retention.ms")))
                        .reply());
        assertEquals(
                RejectReason.REQUEST_ID_REUSED,
                cluster.rejection(alter(Map.of(), Set.of("flush.ms"))).reason());
    }

    private MetadataCommand alter(Map<String, String> set, Set<String> delete) {
        return new MetadataCommand.AlterTopicConfigs(request, new TopicRef.ByName("t"), set, delete);
    }

    @Test
    void theFirstFeatureLevelKeepsEveryAnswer() {
        cluster.register(1);
        var first = cluster.rejection(create("t", 2));
        cluster.register(2);
        assertEquals(first, cluster.rejection(create("t", 2)));
        assertEquals(first, cluster.rejection(new MetadataCommand.DeleteTopic(request, "t")));
    }

    /// As a client's retry comes: each time with another topic id.
    private MetadataCommand.CreateTopic create(String name, int replicationFactor) {
        var id = new TopicId(new UUID(8, cluster.state().index()));
        return new MetadataCommand.CreateTopic(request, name, id, 1, replicationFactor, Map.of());
    }

    private void finalizeLevel() {
        cluster.raiseLevel(2);
    }
}
