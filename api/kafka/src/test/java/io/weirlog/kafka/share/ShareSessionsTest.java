package io.weirlog.kafka.share;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.Claim;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.RequestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidShareSessionEpochException;
import org.apache.kafka.common.errors.ShareSessionLimitReachedException;
import org.apache.kafka.common.errors.ShareSessionNotFoundException;
import org.junit.jupiter.api.Test;

class ShareSessionsTest {
    private static final ShareSessions.Key ANN = new ShareSessions.Key("g", "m", "ann");
    private static final ShareSessions.Key BOB = new ShareSessions.Key("g", "m", "bob");
    private static final Uuid TOPIC = new Uuid(1, 1);
    private static final QueueReply.Taken TAKEN = new QueueReply.Taken(
            List.of(),
            List.of(new LeasedRange(
                    new Claim.Lease(1, 1),
                    new TopicPartition(ClusterView.id(TOPIC), 0),
                    new Offset(0),
                    1,
                    new LeaderEpoch(1),
                    1,
                    1)),
            1_000,
            false);

    private final CompletableFuture<RequestContext.Closed> connection = new CompletableFuture<>();
    private final List<LeaseVerdict> released = new ArrayList<>();
    private final ShareSessions sessions = new ShareSessions(() -> 10_000, request -> {
        released.add(request.verdict());
        return CompletableFuture.completedFuture(null);
    });

    private static List<SharePartition> partitions(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(number -> new SharePartition(TOPIC, number))
                .toList();
    }

    @Test
    void laterRequestsNameOnlyChanges() {
        sessions.open(ANN, partitions(0, 2), connection);
        assertEquals(
                Set.copyOf(partitions(1, 3)),
                sessions.next(ANN, 1, partitions(2, 3), partitions(0, 1)).partitions());
        assertThrows(InvalidShareSessionEpochException.class, () -> sessions.next(ANN, 1, List.of(), List.of()));
        assertThrows(ShareSessionNotFoundException.class, () -> sessions.next(BOB, 2, List.of(), List.of()));
    }

    @Test
    void aUserWhoseShareIsFullFailsAloneUntilItsConnectionEnds() {
        var second = new ShareSessions.Key("g", "second", "ann");
        sessions.open(ANN, partitions(0, 60), connection);
        assertThrows(
                ShareSessionLimitReachedException.class, () -> sessions.next(ANN, 1, partitions(60, 70), List.of()));
        assertThrows(
                ShareSessionLimitReachedException.class, () -> sessions.open(second, partitions(0, 10), connection));
        sessions.open(BOB, partitions(0, 10), connection);

        connection.complete(RequestContext.Closed.DISCONNECTED);
        assertEquals(
                60,
                sessions.open(second, partitions(0, 60), new CompletableFuture<>())
                        .partitions()
                        .size());
    }

    @Test
    void aSessionKeepsItsRecordsUntilItsLatestConnectionEnds() {
        var session = sessions.open(ANN, partitions(0, 1), connection);
        assertTrue(sessions.leased(session, TAKEN));
        var later = new CompletableFuture<RequestContext.Closed>();
        assertEquals(
                session.holder(), sessions.open(ANN, partitions(0, 1), later).holder());
        connection.complete(RequestContext.Closed.DISCONNECTED);
        assertEquals(List.of(), released);

        later.complete(RequestContext.Closed.DRAINED);
        assertEquals(List.of(LeaseVerdict.GIVE_BACK), released);
        assertFalse(sessions.leased(session, TAKEN));
    }
}
