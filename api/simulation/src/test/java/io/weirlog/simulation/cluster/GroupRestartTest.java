package io.weirlog.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.weirlog.fixture.Await;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.FetchOffsetsRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Every broker is restarted in turn while a producer writes and three groups read: none loses a committed offset, none
/// goes back behind one, and each reads everything.
@Tag("slow")
@VirtualTime
class GroupRestartTest {
    private static final String TOPIC = "rides";
    private static final int NODES = 3;
    private static final int PARTITIONS = 6;
    private static final int MEMBERS = 2;
    private static final int PROGRESS = 30;
    private static final long PACE_NANOS = TimeUnit.MILLISECONDS.toNanos(4);

    /// Those that can be asked, by id.
    private final Map<Integer, VirtualNode> running = new TreeMap<>();
    /// By partition, one past the highest offset that was acknowledged to the producer.
    private final Map<Integer, Long> written = new TreeMap<>();
    private final List<GroupWorker.Ledger> groups = IntStream.range(0, 3)
            .mapToObj(number -> new GroupWorker.Ledger("group-" + number))
            .toList();
    private final Map<String, GroupWorker> workers = new HashMap<>();
    private final Map<String, Long> fetched = new HashMap<>();
    private boolean stopping;

    private void produce() {
        for (int number = 0; !stopping; number++) {
            var partition = number % PARTITIONS;
            var value = "v" + number;
            Await.await("an append", () -> append(partition, value));
            LockSupport.parkNanos(PACE_NANOS);
        }
    }

    private boolean append(int partition, String value) {
        try {
            var result = anyNode(partition).append(TOPIC, partition, value).getFirst();
            if (result.hasAppended()) {
                written.merge(partition, result.getAppended().getBaseOffset() + 1, Math::max);
            }
            return result.hasAppended();
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    private VirtualNode anyNode(int number) {
        var nodes = List.copyOf(running.values());
        return nodes.get(number % nodes.size());
    }

    /// Opens streams for members that have none, and compares what the coordinators say with what was acknowledged.
    private void tend() {
        for (int group = 0; group < groups.size(); group++) {
            for (int member = 0; member < MEMBERS; member++) {
                var key = group + "/" + member;
                var worker = workers.get(key);
                if (worker == null || worker.hasEnded()) {
                    workers.put(key, new GroupWorker(anyNode(group + member), TOPIC, groups.get(group)));
                }
            }
            groups.get(group).check();
            compare(groups.get(group), group);
        }
    }

    private void compare(GroupWorker.Ledger group, int number) {
        var acknowledged = group.acknowledged();
        var offsets = new HashMap<Integer, Long>();
        anyNode(number)
                .groups()
                .fetchOffsets(
                        FetchOffsetsRequest.newBuilder().setGroupId(group.group).build())
                .getOffsetsList()
                .forEach(offset -> offsets.put(offset.getPartition(), offset.getNextOffset()));
        acknowledged.forEach((partition, offset) -> assertTrue(
                offsets.getOrDefault(partition, -1L) >= offset,
                () -> "%s lost %d of partition %d: %s".formatted(group.group, offset, partition, offsets)));
        offsets.forEach((partition, offset) -> {
            var before = fetched.merge(group.group + "/" + partition, offset, Math::max);
            assertEquals(before, offset, "the offset of partition " + partition + " went back");
        });
    }

    private void await(String what, BooleanSupplier condition) {
        Await.await(what, () -> {
            tend();
            return condition.getAsBoolean();
        });
    }

    private void awaitProgress(String what) {
        var before = groups.stream().mapToLong(GroupWorker.Ledger::records).toArray();
        await(
                what,
                () -> IntStream.range(0, groups.size())
                        .allMatch(group -> groups.get(group).records() >= before[group] + PROGRESS));
    }

    private boolean everythingIsRead() {
        return groups.stream()
                .allMatch(group -> written.entrySet().stream()
                        .allMatch(end -> group.acknowledged(end.getKey()) >= end.getValue()));
    }

    @Test
    void noCommittedOffsetIsLostOrGoesBackWhileEveryBrokerIsRestarted() throws Exception {
        // The second stops without waiting until others lead in its place.
        var cluster = new VirtualCluster(NODES, NODES).with(2, RequestKeys.SHUTDOWN_GRACE, "0s");
        cluster.start(1, 2, 3);
        for (int id = 1; id <= NODES; id++) {
            running.put(id, cluster.node(id));
        }
        cluster.createTopic(TOPIC, PARTITIONS);
        var producer = Executors.newFixedThreadPool(1).submit(this::produce);
        awaitProgress("reading");
        for (int id = 1; id <= NODES; id++) {
            restart(cluster, id);
        }
        stopping = true;
        producer.get();
        await("reading everything", this::everythingIsRead);
        assertEverythingWasRead();
        workers.values().forEach(GroupWorker::leave);
    }

    private void restart(VirtualCluster cluster, int id) {
        running.remove(id);
        cluster.stop(id);
        awaitProgress("reading without node " + id);
        cluster.start(id);
        running.put(id, cluster.node(id));
        awaitProgress("reading with node " + id);
    }

    private void assertEverythingWasRead() {
        var all = new ArrayList<String>();
        written.forEach((partition, end) -> {
            for (long offset = 0; offset < end; offset++) {
                for (var group : groups) {
                    if (!group.hasRead(partition, offset)) {
                        all.add(group.group + " did not read offset " + offset + " of partition " + partition);
                    }
                }
            }
        });
        assertEquals(List.of(), all);
        groups.forEach(GroupWorker.Ledger::check);
    }
}
