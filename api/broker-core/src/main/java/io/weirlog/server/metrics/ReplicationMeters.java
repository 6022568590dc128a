package io.weirlog.server.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.weirlog.common.BrokerId;
import io.weirlog.log.OffsetRange;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.core.ReplicaLag;
import io.weirlog.replication.partition.BadInput;
import io.weirlog.replication.partition.PartitionStatus;
import io.weirlog.replication.partition.ReplicaDamage;
import io.weirlog.replication.partition.ReplicationStats;
import io.weirlog.server.MeterSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/// Replication and size metrics of a broker's partitions. Only the largest topics and partitions get their own series,
/// up to a limit, so that a scrape stays small.
public final class ReplicationMeters implements AutoCloseable {
    private static final int TOPICS_MAX = 1_000;
    private static final int PARTITIONS_MAX = 10_000;
    private static final List<Duration> LATENCIES = List.of(
            Duration.ofNanos(200_000),
            Duration.ofNanos(500_000),
            Duration.ofMillis(1),
            Duration.ofMillis(2),
            Duration.ofMillis(5),
            Duration.ofMillis(10),
            Duration.ofMillis(20),
            Duration.ofMillis(50),
            Duration.ofMillis(100),
            Duration.ofMillis(500),
            Duration.ofSeconds(2),
            Duration.ofSeconds(10));

    private final MeterRegistry registry;
    private final MeterSet meters;
    private final ReplicaManager partitions;
    private final boolean perPartition;
    private final List<DynamicGauge> changing = new ArrayList<>();
    private final DynamicGauge lagRecords;
    private final DynamicGauge lagSeconds;
    private final DynamicGauge credit;
    private final DynamicGauge topicBytes;
    private final DynamicGauge topicBytesMax;
    private final DynamicGauge partitionBytes;

    /// @param perPartition whether to report partition sizes as well as topic sizes
    public ReplicationMeters(MeterRegistry registry, ReplicaManager partitions, boolean perPartition) {
        this.registry = registry;
        this.meters = new MeterSet(registry);
        this.partitions = partitions;
        this.perPartition = perPartition;
        leading(
                "weirlog.partitions.under.replicated",
                "Partitions led here with a replica that is not in sync",
                PartitionStatus::underReplicated);
        leading(
                "weirlog.partitions.under.min.isr",
                "Partitions led here with fewer replicas in sync than min.insync.replicas",
                PartitionStatus::underMinInSync);
        counter("weirlog.replication.isr.shrinks", "ISR shrinks of partitions led here", ReplicationStats::isrShrinks);
        counter(
                "weirlog.replication.isr.expands",
                "ISR expansions of partitions led here",
                ReplicationStats::isrExpands);
        counter(
                "weirlog.replication.follower.read.bytes",
                "Read by consumers from partitions that other brokers lead",
                ReplicationStats::followerReadBytes);
        counter(
                "weirlog.repair.segments",
                "Damaged segments that were repaired here",
                ReplicationStats::repairedSegments);
        counter("weirlog.repair.bytes", "Fetched from other replicas for repairs", ReplicationStats::repairBytes);
        damaged(
                "weirlog.partitions.damaged",
                "Replicas here with damage that is not repaired yet",
                ReplicaDamage::offsets);
        damaged(
                "weirlog.partitions.unrepairable",
                "Replicas here with damaged offsets that no other replica has supplied",
                ReplicaDamage::lost);
        meters.gauge(
                "weirlog.partitions.unreadable",
                "Replicas here whose reads fail, although no damage is known",
                () -> partitions.readFailures().current().size());
        for (var kind : BadInput.values()) {
            meters.counter(
                    "weirlog.replication.refused",
                    "Invalid messages from other brokers",
                    partitions.replicationStats(),
                    stats -> stats.refused(kind),
                    "kind",
                    kind.name().toLowerCase(Locale.ROOT));
        }
        lagRecords = changing("weirlog.replication.lag.records", "A follower's largest lag in any partition");
        lagSeconds = changing("weirlog.replication.lag.seconds", "A follower's longest time lag in any partition");
        credit = changing("weirlog.replication.stream.credit.bytes", "A follower's remaining flow-control credit");
        topicBytes = changing("weirlog.topic.size.bytes", "The size of the topic's partitions on this broker");
        topicBytesMax = changing("weirlog.topic.partition.size.bytes.max", "The topic's largest partition here");
        partitionBytes = changing("weirlog.partition.size.bytes", "The size of the partition on this broker");
        var latency = meters.timer(
                "weirlog.replication.watermark.latency",
                "Time from the leader's write until the high watermark passed it",
                LATENCIES);
        partitions.replicationStats().onWatermarkNanos(nanos -> latency.record(nanos, TimeUnit.NANOSECONDS));
    }

    private void leading(String name, String description, Predicate<PartitionStatus> condition) {
        meters.gauge(
                name,
                description,
                () -> partitions.hosted().statuses().stream().filter(condition).count());
    }

    private void damaged(String name, String description, Function<ReplicaDamage, List<OffsetRange>> offsets) {
        meters.gauge(
                name,
                description,
                () -> partitions.hosted().ids().stream()
                        .filter(id ->
                                !offsets.apply(partitions.repairs().damage(id)).isEmpty())
                        .count());
    }

    private void counter(String name, String description, ToLongFunction<ReplicationStats> value) {
        meters.counter(name, description, partitions.replicationStats(), value::applyAsLong);
    }

    private DynamicGauge changing(String name, String description) {
        var gauge = new DynamicGauge(name, description, registry);
        changing.add(gauge);
        return gauge;
    }

    /// Updates the per-follower, per-topic and per-partition gauges.
    public void refresh() {
        var statuses = partitions.hosted().statuses();
        var lags = new TreeMap<BrokerId, ReplicaLag>();
        statuses.forEach(
                status -> status.lags().forEach((follower, lag) -> lags.merge(follower, lag, ReplicaLag::max)));
        rows(lagRecords, "follower", lags, ReplicaLag::records);
        rows(lagSeconds, "follower", lags, lag -> lag.millis() / 1e3);
        rows(credit, "follower", partitions.followerCreditBytes(), Long::doubleValue);
        var sums = statuses.stream()
                .collect(Collectors.groupingBy(
                        PartitionStatus::topic, Collectors.summingLong(PartitionStatus::sizeBytes)));
        var most = statuses.stream()
                .collect(Collectors.toMap(PartitionStatus::topic, PartitionStatus::sizeBytes, Math::max));
        var topics = largest(sums);
        most.keySet().retainAll(topics.keySet());
        rows(topicBytes, "topic", topics, Long::doubleValue);
        rows(topicBytesMax, "topic", most, Long::doubleValue);
        if (perPartition) {
            var sizes = new HashMap<Tags, Double>();
            statuses.stream()
                    .sorted(Comparator.comparingLong(PartitionStatus::sizeBytes).reversed())
                    .limit(PARTITIONS_MAX)
                    .forEach(status -> sizes.put(
                            Tags.of("topic", status.topic(), "partition", Integer.toString(status.partition())),
                            (double) status.sizeBytes()));
            partitionBytes.set(sizes);
        }
    }

    private static Map<String, Long> largest(Map<String, Long> sums) {
        if (sums.size() <= TOPICS_MAX) {
            return sums;
        }
        return sums.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(TOPICS_MAX)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private static <K, T> void rows(DynamicGauge gauge, String tag, Map<K, T> values, ToDoubleFunction<T> value) {
        var rows = new HashMap<Tags, Double>();
        values.forEach((key, thing) -> rows.put(Tags.of(tag, key.toString()), value.applyAsDouble(thing)));
        gauge.set(rows);
    }

    @Override
    public void close() {
        partitions.replicationStats().onWatermarkNanos(nanos -> {});
        changing.forEach(gauge -> gauge.set(Map.of()));
        meters.close();
    }
}
