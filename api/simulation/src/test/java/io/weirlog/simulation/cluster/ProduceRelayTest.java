package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ProduceResponse;
import io.weirlog.wire.Problems;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A Produce stream to one broker writes to all leaders.
@Tag("slow")
@VirtualTime
class ProduceRelayTest extends StreamRelay {
    @Test
    void oneProduceStreamWritesToAllLeadersInOrder() throws InterruptedException {
        for (int node = 1; node <= 3; node++) {
            var stream = new Producing(node);
            for (int i = 0; i < 600; i++) {
                stream.append(i, i % PARTITIONS, "v" + i);
            }
            var last = new long[] {-1, -1, -1};
            for (int i = 0; i < 600; i++) {
                var result = stream.responses.next(ProduceResponse::hasResult).getResult();
                assertTrue(result.hasAppended(), result::toString);
                assertEquals(result.getPartition() + 1, result.getLeader().getBrokerId());
                assertTrue(result.getCorrelationId() > last[result.getPartition()]);
                last[result.getPartition()] = result.getCorrelationId();
            }
            stream.requests.onCompleted();
            stream.responses.completion();
        }
        for (int partition = 0; partition < PARTITIONS; partition++) {
            int first = partition;
            var once =
                    IntStream.range(0, 200).mapToObj(i -> "v" + (first + 3 * i)).toList();
            var read = cluster.node(1).values(orders, partition);
            assertEquals(once, read.subList(0, 200));
            assertEquals(600, read.size());
        }
    }

    @Test
    void aProduceStreamOutlivesTheLeadersThatStop() throws InterruptedException {
        var stream = new Producing(1);
        int sent = 0;
        int answered = 0;
        for (; sent < 100; sent++) {
            stream.append(sent, 2, "v" + sent);
        }
        cluster.stop(3);
        for (; sent < 200; sent++) {
            stream.append(sent, 2, "v" + sent);
        }
        await(() -> leaderOf(2) == 2 && !cluster.node(2).fetch(orders, 2, 0).hasProblem());
        for (; sent < 300; sent++) {
            stream.append(sent, 2, "v" + sent);
        }
        List<String> acknowledged = new ArrayList<>();
        List<String> refused = new ArrayList<>();
        for (; answered < 300; answered++) {
            var result = stream.responses.next(ProduceResponse::hasResult).getResult();
            assertEquals(answered, result.getCorrelationId());
            if (result.hasAppended()) {
                acknowledged.add("v" + answered);
            } else if (result.getFailure().getOutcome() == AppendOutcome.APPEND_OUTCOME_NOT_APPENDED) {
                // The next leader had not taken its role yet.
                assertEquals(
                        ErrorReason.ERROR_REASON_NO_LEADER,
                        result.getFailure().getProblem().getReason());
                refused.add("v" + answered);
            } else {
                // The leader gave its partition away before the append was replicated.
                assertEquals(
                        AppendOutcome.APPEND_OUTCOME_UNKNOWN,
                        result.getFailure().getOutcome(),
                        result::toString);
            }
        }
        var read = cluster.node(2).values(orders, 2);
        assertTrue(acknowledged.contains("v299"));
        assertTrue(read.containsAll(acknowledged));
        assertEquals(List.of(), refused.stream().filter(read::contains).toList());
        var inOrder = numbered("v", 300).stream().filter(read::contains).toList();
        assertEquals(inOrder, read);
    }

    @Test
    void aLeaderThatStopsCostsAWriterNoMoreThanAPause() throws Exception {
        int leader = 3;
        var stop = new AtomicBoolean();
        List<String> acknowledged = new ArrayList<>();
        Set<String> unknown = new HashSet<>();
        var writer = CompletableFuture.runAsync(
                () -> {
                    for (int i = 0; !stop.get(); i++) {
                        try {
                            cluster.node(1).append(orders, leader - 1, "v" + i);
                            acknowledged.add("v" + i);
                        } catch (StatusRuntimeException e) {
                            // What was under way when its leader went may be there or not: nobody knows.
                            assertEquals(
                                    Optional.of(AppendOutcome.APPEND_OUTCOME_UNKNOWN),
                                    Problems.outcome(Problems.fromThrowable(e)));
                            unknown.add("v" + i);
                        }
                    }
                },
                Executors.newVirtualThreadPerTaskExecutor());
        await(() -> leaderOf(leader - 1) == leader);
        cluster.stop(leader);
        await(() -> leaderOf(leader - 1) != leader);
        assertTrue(
                cluster.node(2).append(orders, leader - 1, "from 2").getFirst().hasAppended());
        stop.set(true);
        writer.get(30, TimeUnit.SECONDS);
        assertTrue(unknown.size() <= 3, unknown::toString);
        assertEquals(
                acknowledged,
                readAll(leader - 1).stream()
                        .filter(value -> value.startsWith("v") && !unknown.contains(value))
                        .toList());
    }

    private List<String> readAll(int partition) {
        List<String> values = new ArrayList<>();
        for (long offset = 0; ; ) {
            var found = cluster.node(1).fetch(orders, partition, offset);
            assertFalse(found.hasProblem(), found::toString);
            if (found.getRecords().getRecordsCount() == 0) {
                return values;
            }
            found.getRecords()
                    .getRecordsList()
                    .forEach(record -> values.add(record.getValue().toStringUtf8()));
            offset = found.getNextOffset();
        }
    }
}
