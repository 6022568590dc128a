package io.weirlog.kafka.records;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.server.partition.IsolationLevel;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

class FetchSessionsTest {
    private static final int VERSION = 12;

    private final Map<Runnable, Integer> watches = new HashMap<>();

    /// The room is that of eight partitions.
    private final FetchSessions sessions = new FetchSessions(8 * (FetchSession.ENTRY_BYTES + 2), (more, wake) -> {
        watches.put(wake, more.id().partition());
        return () -> watches.remove(wake);
    });
    private final FetchSessions.Owner ann = connection("ann");
    private long nowNanos;

    private static FetchSessions.Owner connection(String user) {
        return new FetchSessions.Owner(new CompletableFuture<Void>(), user);
    }

    private static FetchRequestData request(int id, int epoch, int... partitions) {
        var topic = new FetchTopic().setTopic("t");
        for (int number : partitions) {
            topic.partitions().add(new FetchPartition().setPartition(number));
        }
        return new FetchRequestData().setSessionId(id).setSessionEpoch(epoch).setTopics(List.of(topic));
    }

    private FetchScope begin(FetchSessions.Owner owner, FetchRequestData request) {
        return assertInstanceOf(FetchSessions.Begun.With.class, sessions.begin(owner, request, VERSION, nowNanos))
                .scope();
    }

    private int open(FetchSessions.Owner owner, int... partitions) {
        return answer(begin(owner, request(0, 0, partitions)), Set.of()).sessionId();
    }

    private void assertRefused(Errors error, FetchSessions.Owner owner, FetchRequestData request, int version) {
        assertEquals(new FetchSessions.Begun.Refused(error), sessions.begin(owner, request, version, nowNanos));
    }

    private static List<Integer> due(FetchScope scope) {
        return scope.due().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(FetchPartition::partition)
                .toList();
    }

    private static FetchResponseData answer(FetchScope scope, Set<Integer> withRecords) {
        var topic = new FetchableTopicResponse().setTopic("t");
        for (int number : due(scope)) {
            var bytes = ByteBuffer.allocate(withRecords.contains(number) ? 1 : 0);
            var data = new PartitionData().setPartitionIndex(number).setRecords(MemoryRecords.readableRecords(bytes));
            var id = new TopicPartition(new TopicId(new UUID(1, 2)), number);
            var more = new FetchedPartition.More(id, Offset.ZERO, IsolationLevel.READ_UNCOMMITTED, Optional.empty());
            scope.found(
                    new FetchTopic().setTopic("t"), new FetchedPartition(data, Optional.empty(), Optional.of(more)));
            topic.partitions().add(data);
        }
        var response = new FetchResponseData();
        response.responses().add(topic);
        scope.sending(response);
        return response;
    }

    @Test
    void readsOnlyChangedPartitionsUntilTheRefresh() {
        int id = open(ann, 0, 1, 2);
        assertEquals(List.of(), answer(begin(ann, request(id, 1)), Set.of()).responses());
        var scope = begin(ann, request(id, 2, 2));
        assertEquals(List.of(2), due(scope));

        // The records arrive between the read and the wait.
        watches.entrySet().stream()
                .filter(watch -> watch.getValue() == 1)
                .forEach(watch -> watch.getKey().run());
        var woken = new CompletableFuture<Void>();
        scope.watch(() -> woken.complete(null)).close();
        assertTrue(woken.isDone());
        assertEquals(List.of(2, 1), due(scope));

        nowNanos += FetchSession.REFRESH_NANOS;
        assertEquals(List.of(2, 1, 0), due(begin(ann, request(id, 3))));
    }

    @Test
    void aPartitionWithRecordsGoesLast() {
        int id = answer(begin(ann, request(0, 0, 0, 1, 2)), Set.of(0)).sessionId();
        assertEquals(List.of(1, 2, 0), due(begin(ann, request(id, 1, 0))));
    }

    @Test
    void onlyItsOwnerContinuesOrClosesASession() {
        int id = open(ann, 0);
        for (var other : List.of(connection("ann"), new FetchSessions.Owner(ann.closed(), "bob"))) {
            assertRefused(Errors.FETCH_SESSION_ID_NOT_FOUND, other, request(id, 1), VERSION);
            begin(other, request(id, -1));
        }
        assertRefused(Errors.INVALID_FETCH_SESSION_EPOCH, ann, request(id, 2), VERSION);
        assertRefused(Errors.FETCH_SESSION_TOPIC_ID_ERROR, ann, request(id, 1), 13);
        assertEquals(List.of(0), due(begin(ann, request(id, 1))));
        begin(ann, request(id, -1));
        assertRefused(Errors.FETCH_SESSION_ID_NOT_FOUND, ann, request(id, 2), VERSION);
    }

    @Test
    void aUserLeavesRoomForOthers() {
        int id = open(ann, 0, 1, 2, 3);
        assertEquals(0, open(connection("ann"), 0));
        assertNotEquals(0, open(connection("bob"), 0, 1));
        assertEquals(4, due(begin(ann, request(id, 1, 0))).size());
        assertRefused(Errors.FETCH_SESSION_ID_NOT_FOUND, ann, request(id, 2, 4), VERSION);
        assertNotEquals(0, open(ann, 0, 1, 2));
    }

    @Test
    void forgottenPartitionsAndClosedConnectionsLeaveNothing() {
        int id = open(ann, 0, 1, 2, 3);
        answer(begin(ann, request(id, 1)), Set.of());
        var forgotten = new ForgottenTopic().setTopic("t").setPartitions(List.of(0, 9));
        begin(ann, request(id, 2).setForgottenTopicsData(List.of(forgotten)));
        assertEquals(Set.of(1, 2, 3), Set.copyOf(watches.values()));

        ann.closed().complete(null);
        assertEquals(Map.of(), watches);
        assertEquals(0, open(ann, 0));
        assertNotEquals(0, open(connection("ann"), 0, 1, 2, 3));
    }
}
