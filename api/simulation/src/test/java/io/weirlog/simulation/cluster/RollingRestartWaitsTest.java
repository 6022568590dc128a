package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.Job;
import io.weirlog.client.JobResult;
import io.weirlog.client.LeaderElection;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.Producer;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.Worker;
import io.weirlog.client.WorkerOptions;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Work takes no virtual time, so a client's wait here is the sum of the timers on its path.
@Tag("slow")
@VirtualTime
class RollingRestartWaitsTest {
    private static final String NAME = "jobs";
    private static final List<String> KEYS_OF_PARTITIONS = List.of("f", "a", "b");
    private static final long WAIT_MILLIS_MAX = 500;
    /// With several workers, a stopping node more often leases jobs for one that has already moved to another node.
    private static final int WORKERS = 4;

    private static final Duration PACE = Duration.ofMillis(20);

    private final Map<String, Long> longestMillis = new ConcurrentSkipListMap<>();
    private final Set<String> unhandled = ConcurrentHashMap.newKeySet();
    private volatile String phase = "";

    @Test
    void writersAndWorkersHardlyWaitDuringARollingRestart() {
        var cluster = VirtualCluster.ofThree(NAME, 3);
        new TestQueue(cluster.node(1).channel, NAME).create(TestQueue.settings());
        try (var client = WeirlogClient.connect(cluster.clientAddresses());
                var producer = client.producer()) {
            var workers = Stream.generate(() -> client.worker(
                            WorkerOptions.builder(NAME).concurrency(16).build(), this::handle))
                    .limit(WORKERS)
                    .toList();
            during("", cluster, producer, () -> {});
            for (var id : List.of(1, 2, 3)) {
                during("stop of " + id, cluster, producer, () -> cluster.stop(id));
                cluster.runFor(Duration.ofSeconds(3));
                during("return of " + id, cluster, producer, () -> {
                    cluster.start(id);
                    await(() -> cluster.node(id)
                            .image()
                            .partitions(each -> each.inSyncReplicas().size() < 3)
                            .isEmpty());
                });
                during("election of " + id, cluster, producer, () -> electPreferred(cluster, client));
            }
            workers.forEach(Worker::close);
        }
        assertEquals(3 * 3 * 2, longestMillis.size());
        var late = new TreeMap<>(longestMillis);
        late.values().removeIf(millis -> millis <= WAIT_MILLIS_MAX);
        assertEquals(Map.of(), late);
    }

    /// Writes to all partitions from shortly before the event until shortly after it, and waits for all those jobs.
    private void during(String name, VirtualCluster cluster, Producer producer, Runnable event) {
        phase = name;
        var ended = CompletableFuture.runAsync(
                () -> {
                    cluster.runFor(PACE.multipliedBy(2));
                    event.run();
                    cluster.runFor(PACE.multipliedBy(10));
                },
                Executors.newVirtualThreadPerTaskExecutor());
        while (!ended.isDone()) {
            send(producer);
            cluster.runFor(PACE);
        }
        ended.join();
        await(() -> name + " leaves jobs unhandled: " + unhandled, unhandled::isEmpty);
    }

    private static void electPreferred(VirtualCluster cluster, WeirlogClient client) {
        var image = cluster.node(1).image();
        var partitions = image.partitions(_ -> true).stream()
                .map(id -> new PartitionRef(image.topicName(id.topicId()), id.partition()))
                .toList();
        var _ = client.admin().electLeaders(LeaderElection.PREFERRED, partitions);
        await(() -> cluster.node(1)
                .image()
                .partitions(each ->
                        !each.leader().equals(Optional.of(each.replicas().getFirst())))
                .isEmpty());
    }

    private void send(Producer producer) {
        for (var key : KEYS_OF_PARTITIONS) {
            var sent = key + System.nanoTime();
            unhandled.add(sent);
            var _ = producer.send(NAME, key, sent).thenRun(() -> waited("writer", sent));
        }
    }

    private JobResult handle(Job job) {
        var sent = job.record().valueText().orElseThrow();
        if (unhandled.remove(sent)) {
            waited("worker", sent);
        }
        return JobResult.done();
    }

    private void waited(String client, String sent) {
        if (!phase.isEmpty()) {
            var millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - Long.parseLong(sent.substring(1)));
            longestMillis.merge(phase + ", " + client, millis, Math::max);
        }
    }
}
