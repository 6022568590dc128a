package io.weirlog.simulation;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.PartitionLog;
import io.weirlog.metadata.core.TopicConfigs;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

/// Writes a topic with retention ([Variation#RETENTION]), whose records have real or wrong timestamps.
///
/// A replica may delete an acknowledged record only if both its timestamp and its write are older than `retention.ms`,
/// or if `retention.bytes` follow. A clock that was behind is no excuse for a record with a right timestamp. At rest
/// each replica has deleted what is due.
final class SimRetention implements Activity {
    private static final long LOOK_MICROS = 100_000;
    private static final long DEFAULT_MILLIS = Duration.ofDays(7).toMillis();
    private static final long MONTH_MILLIS = Duration.ofDays(30).toMillis();
    private static final int SEGMENT_BYTES_MAX = 4096;

    private final ClusterSim cluster;
    private final SimWorld world;
    private final Random random;
    private final SimCaller caller;
    private final SimLedger ledger;
    private final long retentionMillis;
    private final OptionalLong retentionBytes;

    /// The deletion of the records before this offset has been judged.
    private long judgedEnd;

    private boolean stopped;
    private boolean hasEnded;

    SimRetention(ClusterSim cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.random = world.random("retention");
        this.caller = new SimCaller(cluster, random);
        this.ledger = new SimLedger(new SimInternalTopic(cluster, "retained", new TopicId(new UUID(23, 1))), caller);
        this.retentionMillis =
                cluster.plan.has(Variation.TIME_RETENTION) ? 500 + random.nextInt(2_000) : DEFAULT_MILLIS;
        this.retentionBytes = cluster.plan.has(Variation.SIZE_RETENTION)
                ? OptionalLong.of(1_000 + random.nextInt(4_000))
                : OptionalLong.empty();
    }

    @Override
    public void setUp() {
        var configs = new HashMap<String, String>();
        if (retentionMillis != DEFAULT_MILLIS) {
            configs.put(TopicConfigs.RETENTION_MS, Long.toString(retentionMillis));
        }
        retentionBytes.ifPresent(bytes -> configs.put(TopicConfigs.RETENTION_BYTES, Long.toString(bytes)));
        ledger.create(configs);
    }

    @Override
    public Stream<TopicPartition> partitions() {
        return Stream.of(ledger.id);
    }

    @Override
    public void start() {
        look();
        cluster.clients.spawn(() -> {
            while (!stopped) {
                // Only a whole segment with wrong times expires early.
                var kind = cluster.plan.has(Variation.WRONG_TIMES) ? random.nextInt(3) : 2;
                for (var left = 3 + random.nextInt(10); left > 0 && !stopped; left--) {
                    write(kind);
                    caller.pause(cluster.plan.isLong() ? 600_000 : 200_000);
                }
            }
            hasEnded = true;
        });
    }

    private void write(int kind) {
        var now = cluster.clients.wallMillis();
        var time = List.of(now / 1_000, now - MONTH_MILLIS, now).get(kind);
        if (ledger.write(time) && time != now) {
            world.tookEffect(Variation.WRONG_TIMES);
        }
    }

    private void look() {
        world.after(LOOK_MICROS, this::look);
        if (!ledger.isForked()) {
            ledger.replicas()
                    .forEach(replica -> replica.log()
                            .ifPresent(
                                    log -> judge(replica, log.logStartOffset().value())));
        }
    }

    private void judge(SimReplica replica, long start) {
        if (start <= judgedEnd) {
            return;
        }
        ledger.acknowledged.subMap(judgedEnd, start).forEach((offset, sent) -> {
            var isOld = isOld(sent);
            // Records that followed this one count even if they have expired since, perhaps in the same pass.
            var isSurplus = ledger.bytesMaxFrom(offset + 1) >= retentionBytes.orElse(Long.MAX_VALUE);
            ClusterOracle.check(
                    isOld || isSurplus || isExcusedByClocks(sent),
                    "lost: %s has deleted %s at %s",
                    replica,
                    sent,
                    offset);
            if (isOld && retentionMillis != DEFAULT_MILLIS) {
                world.tookEffect(Variation.TIME_RETENTION);
            } else if (!isOld && isSurplus) {
                world.tookEffect(Variation.SIZE_RETENTION);
            }
            world.count("retention: record deleted");
        });
        judgedEnd = start;
    }

    private boolean isOld(SimLedger.Sent sent) {
        return hasOldTimestamp(sent) && world.nowMillis() - sent.sentMillis() >= retentionMillis;
    }

    private boolean hasOldTimestamp(SimLedger.Sent sent) {
        return cluster.clients.wallMillis() - sent.timeMillis() > retentionMillis;
    }

    /// Only a clock that jumps ahead, or two wrong clocks, may delete early. The producer's counts as one.
    private boolean isExcusedByClocks(SimLedger.Sent sent) {
        var wrong = cluster.nodes().stream().filter(SimNode::hasSteppedClock).count();
        return cluster.nodes().stream().anyMatch(SimNode::hasJumpedAhead) || wrong > (hasOldTimestamp(sent) ? 0 : 1);
    }

    private boolean hasSteppedClock() {
        return cluster.nodes().stream().anyMatch(SimNode::hasSteppedClock);
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public Optional<String> unrest() {
        if (!hasEnded) {
            return Optional.of("the writer of the retained topic waits");
        }
        return cluster.isLeftWithoutReplicas(ledger.id)
                ? Optional.empty()
                : ledger.topic
                        .unrest()
                        .or(() -> ledger.replicas().stream()
                                .filter(replica -> replica.log()
                                        .map(log -> isOverdue(log, segmentBytesMax(replica, log)))
                                        .orElse(true))
                                .map(replica -> "retention: " + replica + " keeps expired records")
                                .findFirst());
    }

    /// A node that is short of heap or files lets a segment grow beyond `segment.bytes`.
    private long segmentBytesMax(SimReplica replica, PartitionLog log) {
        return replica.node().disk().sizesBelow(log.directory()).entrySet().stream()
                .filter(file -> cluster.plan.has(Variation.SMALL_ACCOUNTS)
                        && file.getKey().toString().endsWith(".log"))
                .mapToLong(Map.Entry::getValue)
                .reduce(SEGMENT_BYTES_MAX, Math::max);
    }

    private boolean isOverdue(PartitionLog log, long segmentBytesMax) {
        return (retentionMillis != DEFAULT_MILLIS
                        && !hasSteppedClock()
                        && log.logStartOffset().isBefore(log.logEndOffset()))
                || log.sizeBytes() - segmentBytesMax > retentionBytes.orElse(Long.MAX_VALUE);
    }

    @Override
    public void check() {
        if (!ledger.isForked() && !cluster.isLeftWithoutReplicas(ledger.id)) {
            judge(ledger.replicas().getFirst(), ledger.readAll());
        }
    }
}
