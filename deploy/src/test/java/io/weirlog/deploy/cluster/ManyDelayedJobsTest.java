package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.ConsumerRecord;
import io.weirlog.client.Isolation;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Networks;
import io.weirlog.deploy.Run;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Delays many jobs on one node with a heap of 256 MB. The node is killed while all of them wait, and again while they
/// come due. In between, a thousand further jobs come due each second, to measure their lateness.
///
/// The long run is `-Dweirlog.delayed.jobs=10000000`.
@Tag("long")
class ManyDelayedJobsTest {
    private static final int JOBS = Integer.getInteger("weirlog.delayed.jobs", 200_000);
    private static final String TOPIC = "jobs";
    private static final int PARTITIONS = 4;
    private static final int WRITERS = 16;
    private static final int JOBS_PER_PUT = 1_000;
    private static final int PROBES = 10_000;
    private static final int PROBES_PER_PUT = 20;
    /// Covers the puts, the restart and the probes.
    private static final long WAIT_MILLIS = 40_000L + JOBS / 50;
    private static final long SPREAD_MILLIS = 4_000L + JOBS / 400;

    private final BitSet arrived = new BitSet();
    private final long[] latenessMillis = new long[PROBES];
    private int count;

    @TempDir
    private Path folder;

    @Test
    @Timeout(900)
    void noneIsEarlyLostOrDoubled() throws Exception {
        var host = "127.76." + Networks.claim() + ".1";
        try (var node = new ServerProcesses(folder, 1, _ -> host, _ -> List.of(), List.of("http.port=off"))) {
            node.startAll();
            try (var client = WeirlogClient.connect(node.address(1))) {
                client.admin().createTopic(new NewTopic(TOPIC, PARTITIONS, 1, Map.of()));
                client.queues().create(TOPIC);
                // This job creates the internal topics before the first measurement, and never comes due.
                client.queues().put(List.of(ProducerRecord.of(TOPIC, "never")), Duration.ofDays(30));
                long emptyBytes = heapBytes(node);
                long dueMillis = System.currentTimeMillis() + WAIT_MILLIS;
                put(
                        client,
                        PROBES,
                        JOBS,
                        JOBS_PER_PUT,
                        first -> dueMillis + first * 7_919L / JOBS_PER_PUT % SPREAD_MILLIS);
                assertHeap("after the puts", client, node, emptyBytes, dueMillis);
                restart(node);
                assertHeap("after the restart", client, node, emptyBytes, dueMillis);
                readAll(client, node);
            }
        }
        Arrays.sort(latenessMillis);
        System.out.printf(
                "%d jobs arrived once, none early; lateness at 1,000 due/s: p50 %d ms, p99 %d ms, max %d ms%n",
                count, latenessMillis[PROBES / 2], latenessMillis[PROBES * 99 / 100], latenessMillis[PROBES - 1]);
    }

    private void readAll(WeirlogClient client, ServerProcesses node) throws Exception {
        var options = ConsumerOptions.builder().isolation(Isolation.READ_COMMITTED);
        IntStream.range(0, PARTITIONS).forEach(partition -> options.partition(TOPIC, partition, StartAt.earliest()));
        try (var consumer = client.consumer(options.build())) {
            long dueMillis = System.currentTimeMillis() + 10_000;
            put(client, 0, PROBES, PROBES_PER_PUT, first -> dueMillis + first);
            boolean restarted = false;
            while (count < PROBES + JOBS) {
                var records = consumer.poll(Duration.ofMillis(WAIT_MILLIS + 60_000));
                assertFalse(
                        records.isEmpty(),
                        () -> "only " + count + " jobs came:\n" + node.run(1).output());
                records.forEach(this::arrive);
                // On a slow machine the probes come last, and a restart before them would count as lateness.
                if (!restarted && count > PROBES + JOBS / 2 && arrived.nextClearBit(0) >= PROBES) {
                    restarted = true;
                    restart(node);
                }
            }
            await("only the job for next month waits", () -> delayed(client) == 1);
            consumer.poll(Duration.ofMillis(500)).forEach(this::arrive);
        }
    }

    private void arrive(ConsumerRecord job) {
        var text = job.valueText().orElseThrow();
        int space = text.indexOf(' ');
        int number = Integer.parseInt(text, 0, space, 10);
        long dueMillis = Long.parseLong(text, space + 1, text.length(), 10);
        assertFalse(arrived.get(number), () -> text + " came twice");
        assertTrue(job.timestampMillis().orElseThrow() >= dueMillis, () -> text + " came early");
        arrived.set(number);
        count++;
        if (number < PROBES) {
            latenessMillis[number] = System.currentTimeMillis() - dueMillis;
        }
    }

    /// @param due the time for a request, by the number of its first job
    private static void put(WeirlogClient client, int from, int count, int perPut, IntToLongFunction due)
            throws Exception {
        var puts = IntStream.iterate(from, first -> first < from + count, first -> first + perPut)
                .mapToObj(first -> Executors.callable(() -> {
                    long dueMillis = due.applyAsLong(first);
                    var jobs = IntStream.range(first, Math.min(first + perPut, from + count))
                            .mapToObj(number -> ProducerRecord.of(TOPIC, number + " " + dueMillis));
                    client.queues().put(jobs.toList(), Instant.ofEpochMilli(dueMillis));
                }))
                .toList();
        try (var writers = Executors.newFixedThreadPool(WRITERS)) {
            for (var put : writers.invokeAll(puts)) {
                put.get();
            }
        }
    }

    private static void restart(ServerProcesses node) throws InterruptedException {
        node.run(1).kill();
        node.start(1);
    }

    private static long delayed(WeirlogClient client) {
        return client.queues().describe(TOPIC).figures().delayed().orElse(0);
    }

    /// On a slow machine the first jobs may be due already, so the line says how many waited.
    private static void assertHeap(
            String when, WeirlogClient client, ServerProcesses node, long emptyBytes, long dueMillis)
            throws InterruptedException {
        await("all jobs are counted", () -> delayed(client) == JOBS + 1 || System.currentTimeMillis() > dueMillis);
        long waiting = delayed(client);
        double grownMib = (heapBytes(node) - emptyBytes) / (double) (1 << 20);
        System.out.printf(
                "%s: %d jobs wait for %d s more, the live heap has grown by %.1f MiB from %d MiB%n",
                when, waiting, (dueMillis - System.currentTimeMillis()) / 1_000, grownMib, emptyBytes >> 20);
        assertTrue(grownMib <= 16, "the heap grows with the delayed jobs");
    }

    private static long heapBytes(ServerProcesses node) throws InterruptedException {
        var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        try (var histogram =
                Run.of(new ProcessBuilder(jcmd, Long.toString(node.run(1).pid()), "GC.class_histogram"))) {
            var total = histogram.line(line -> line.startsWith("Total"));
            // The serial collector leaves some dead objects in place, as fillers.
            long dead = histogram.lines().stream()
                    .filter(line -> line.contains("jdk.internal.vm.Filler"))
                    .mapToLong(ManyDelayedJobsTest::bytesOfRow)
                    .sum();
            return bytesOfRow(total) - dead;
        }
    }

    private static long bytesOfRow(String row) {
        return Long.parseLong(row.strip().split(" +", -1)[2]);
    }
}
