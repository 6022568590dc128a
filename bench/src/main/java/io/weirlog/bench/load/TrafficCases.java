package io.weirlog.bench.load;

import io.weirlog.bench.ProcessorUse;
import io.weirlog.bench.cluster.DelayProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.KafkaConsumer;

/// The cases of `bench/scale` that ask how many bytes travel, and which way.
///
/// @param divisor what the volumes are divided by
record TrafficCases(Side side, int rounds, int divisor) {
    private static final String TOPIC = "traffic";
    private static final Duration CLIENT_ROUND_TRIP = Duration.ofMillis(70);
    private static final Duration FOLLOWER_ROUND_TRIP = Duration.ofMillis(200);
    private static final int DISTANT_PARTITIONS = 12;
    private static final int DISTANT_RECORDS = 1_200;
    private static final int MEMBERS = 6;
    private static final int MEMBER_MEBIBYTES = 32;
    private static final int QUIET_PARTITIONS = 1_000;
    private static final int SINGLE_RECORDS = 40;
    private static final int THREAD_PARTITIONS = 64;
    private static final int THREAD_MEBIBYTES = 4;
    /// A thread counts as writing from a quarter of an even share among eight.
    private static final int WRITER_PART_MIN = 32;

    /// Measures one producer, and then one consumer. Round 0 warms up.
    void distantClient() throws Exception {
        side.nodes().delayClients(1, CLIENT_ROUND_TRIP);
        side.start();
        side.createTopic(TOPIC, DISTANT_PARTITIONS, List.of(1));
        var workload = new Workload(side.clients(), TOPIC, Side.LARGE_RECORD_BYTES);
        for (var round = 0; round <= rounds; round++) {
            var before = ProcessorUse.now();
            var written = workload.produceInTurn(Side.IN_BATCHES, DISTANT_RECORDS / divisor, DISTANT_PARTITIONS);
            var between = ProcessorUse.now();
            var read = workload.consume(written.records());
            if (round > 0) {
                side.add("written at 70 ms, MiB/s", written.mebibytesPerSecond(), before, between);
                side.add("read at 70 ms, MiB/s", read.mebibytesPerSecond(), between, ProcessorUse.now());
            }
        }
    }

    /// Measures two producers with `acks=all` that are near the leader. Round 0 warms up.
    void distantFollower() throws Exception {
        side.nodes().delayPeers(1, FOLLOWER_ROUND_TRIP);
        side.nodes().delayPeers(2, FOLLOWER_ROUND_TRIP);
        side.start();
        side.createTopic(TOPIC, DISTANT_PARTITIONS, List.of(1, 2));
        var workload = new Workload(side.clients(), TOPIC, Side.LARGE_RECORD_BYTES);
        Supplier<Measured> producer =
                () -> workload.produceInTurn(Side.IN_BATCHES, DISTANT_RECORDS / 2 / divisor, DISTANT_PARTITIONS);
        for (var round = 0; round <= rounds; round++) {
            var before = ProcessorUse.now();
            var other = CompletableFuture.supplyAsync(producer);
            var rate = 2
                    * Math.min(producer.get().mebibytesPerSecond(), other.join().mebibytesPerSecond());
            if (!side.clients().isInSync(TOPIC)) {
                throw new IllegalStateException("the follower left the in-sync set, so appends did not wait for it");
            }
            if (round > 0) {
                side.add(
                        "MiB replicated in a round trip of 200 ms",
                        rate * FOLLOWER_ROUND_TRIP.toMillis() / 1e3,
                        before,
                        ProcessorUse.now());
            }
        }
    }

    /// Counts the bytes that each of three brokers, in three racks, sends to the members of a group.
    void group() throws Exception {
        var proxies = new ArrayList<List<DelayProxy>>();
        for (var id = 1; id <= side.nodes().count(); id++) {
            side.nodes().configure(id, "broker.rack", "rack-" + id);
            proxies.add(side.nodes().delayClients(id, Duration.ZERO));
        }
        side.start();
        side.add("% from the busiest broker", Collections.max(percentages(proxies, "")));
        side.add(
                "% from the rack that the members name",
                percentages(proxies, "rack-" + proxies.size()).getLast());
    }

    private List<Double> percentages(List<List<DelayProxy>> proxies, String rack) throws Exception {
        var topic = TOPIC + rack;
        side.clients().createTopic(topic, MEMBERS, proxies.size());
        try (var members = new Readers(side, topic)) {
            Collections.nCopies(MEMBERS, rack).forEach(members::addMember);
            Side.POLLING.until("each member has a partition", () -> members.withOnePartition() == MEMBERS);
            var before = answeredBytes(proxies);
            var records = side.fill(topic, MEMBERS, MEMBER_MEBIBYTES / divisor).records();
            Side.POLLING.until("the group has read the records", () -> members.records() >= records);
            var sent = answeredBytes(proxies);
            Arrays.setAll(sent, i -> sent[i] - before[i]);
            var all = Arrays.stream(sent).sum();
            return Arrays.stream(sent).mapToObj(bytes -> 100.0 * bytes / all).toList();
        }
    }

    private static long[] answeredBytes(List<List<DelayProxy>> proxies) {
        return proxies.stream()
                .mapToLong(ports ->
                        ports.stream().mapToLong(DelayProxy::answeredBytes).sum())
                .toArray();
    }

    /// Counts the bytes that a Kafka consumer of many quiet partitions sends and receives. Round 0 opens its session.
    void wideFetch() throws Exception {
        side.start();
        side.createTopic(TOPIC, QUIET_PARTITIONS / divisor, List.of(1));
        try (var consumer = side.kafka().consumer(TOPIC);
                var probe = new Probe(
                        side, TOPIC, () -> !consumer.poll(Duration.ofSeconds(1)).isEmpty())) {
            for (var round = 0; round <= rounds; round++) {
                var before = networkBytes(consumer);
                for (var i = 0; i < SINGLE_RECORDS; i++) {
                    probe.send();
                }
                if (round > 0) {
                    side.add("bytes for each record of 100 B", (networkBytes(consumer) - before) / SINGLE_RECORDS);
                }
            }
        }
    }

    private static double networkBytes(KafkaConsumer<?, ?> consumer) {
        return consumer.metrics().values().stream()
                .filter(metric -> metric.metricName().group().equals("consumer-metrics"))
                .filter(metric -> metric.metricName().name().matches("(incoming|outgoing)-byte-total"))
                .mapToDouble(metric -> (Double) metric.metricValue())
                .sum();
    }

    /// Counts the threads of node 2 that write: as one of a topic's four leaders, and as the follower of one leader.
    void threads() throws Exception {
        side.start();
        side.clients().createTopic("leader", THREAD_PARTITIONS, 1);
        side.createTopic("follower", THREAD_PARTITIONS, List.of(1, 2));
        for (var role : List.of("leader", "follower")) {
            side.touch(role, THREAD_PARTITIONS);
            var before = side.nodes().process(2).writtenBytesByThread();
            side.fill(role, THREAD_PARTITIONS, THREAD_MEBIBYTES / divisor);
            var written = side.nodes().process(2).writtenBytesByThread();
            written.replaceAll((thread, bytes) -> bytes - before.getOrDefault(thread, 0L));
            var all = written.values().stream().mapToLong(bytes -> bytes).sum();
            var writers = written.values().stream().filter(bytes -> bytes > all / WRITER_PART_MIN);
            side.add("a " + role + "'s writing threads", (double) writers.count());
            side.add(
                    "% of a " + role + "'s bytes in its busiest thread",
                    100.0 * Collections.max(written.values()) / all);
        }
    }
}
