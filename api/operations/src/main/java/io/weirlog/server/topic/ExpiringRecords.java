package io.weirlog.server.topic;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.CountExpiringRequest;
import io.weirlog.internal.v1.CountExpiringResponse;
import io.weirlog.log.LogClosedException;
import io.weirlog.log.LogConfig;
import io.weirlog.log.archive.Manifest;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.Uuids;
import io.weirlog.server.archive.ArchiveRetention;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.partition.TopicSettings;
import io.weirlog.server.request.ProblemException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts the records that other configs would delete in the partitions that this broker leads. It applies the rules of
/// retention itself to the logs and the archive's manifests, and changes nothing.
///
/// @param store empty if this broker has no archive
public record ExpiringRecords(
        TopicLookup topics, TopicSettings settings, ReplicaManager partitions, Optional<ObjectStore> store) {
    private static final Logger LOG = LoggerFactory.getLogger(ExpiringRecords.class);
    /// Retention's next check comes within this time, and also deletes the records that expire until then.
    private static final Duration NEXT_CHECK = Duration.ofMinutes(1);
    /// A broker that has many partitions answers with a part of them before [DeletionEstimates] gives up.
    private static final Duration COUNTING_MAX = DeletionEstimates.ANSWER_MAX.minusMillis(500);

    /// Blocks while it reads the disks and the store.
    public CountExpiringResponse count(CountExpiringRequest request) {
        long deadlineNanos = System.nanoTime() + COUNTING_MAX.toNanos();
        var id = Uuids.uuid(request.getTopicId())
                .map(TopicId::new)
                .orElseThrow(() -> ProblemException.invalid("a topic id has 16 bytes"));
        var sum = CountExpiringResponse.getDefaultInstance();
        var topic = topics.image().topic(id).orElse(null);
        if (topic == null) {
            return sum;
        }
        var config = settings.proposed(new TopicImage(topic.name(), id, topic.partitions(), request.getConfigsMap()));
        for (int partition : request.getPartitionsList()) {
            if (System.nanoTime() - deadlineNanos < 0
                    && partition >= 0
                    && partitions.view(new TopicPartition(id, partition)).orElse(null)
                            instanceof PartitionView.Leading leader) {
                try {
                    sum = sum(sum, count(leader, config, partitions.clock().wallMillis()));
                } catch (IOException | LogClosedException e) {
                    LOG.debug("the records of {}-{} cannot be counted", topic.name(), partition, e);
                }
            }
        }
        return sum;
    }

    private CountExpiringResponse count(PartitionView.Leading leader, LogConfig config, long nowMillis)
            throws IOException {
        var log = leader.log();
        long end = leader.highWatermark().value();
        long start = Math.min(end, log.tier().start().value());
        long checkMillis = nowMillis + NEXT_CHECK.toMillis();
        var head = log.tier().head().filter(known -> known.end().value() > start);
        long expired = start;
        if (head.isPresent()) {
            expired = ArchiveRetention.startUnder(config, log, head.get(), checkMillis, this::manifest)
                    .value();
        }
        // Retention deletes only from the front, so a retained object keeps all later records.
        if (expired >= head.map(ArchiveHead::end).orElse(Offset.ZERO).value()) {
            var local = log.times().expiredEnd(config, nowMillis, checkMillis, leader.highWatermark());
            expired = Math.max(expired, local.value());
        }
        long overdue = expired;
        if (config.expiryMillis().isPresent() && expired >= log.logStartOffset().value()) {
            long limitMillis = Math.max(0, checkMillis - config.expiryMillis().getAsLong());
            overdue = log.times()
                    .findByTimestamp(limitMillis, leader.highWatermark())
                    .map(young -> young.offset().value())
                    .orElse(end);
        }
        expired = Math.clamp(expired, start, end);
        var gaps = log.gaps();
        return CountExpiringResponse.newBuilder()
                .setPartitions(1)
                .setTotalRecords(gaps.between(start, end))
                .setExpiredRecords(gaps.between(start, expired))
                .setOverdueRecords(gaps.between(expired, Math.min(overdue, end)))
                .setArchivedRecords(
                        gaps.between(expired, Math.min(log.logStartOffset().value(), end)))
                .build();
    }

    private Manifest manifest(String key) throws IOException {
        return Manifest.Source.of(store.orElseThrow(() -> new IOException("this broker has no archive.url")))
                .read(key);
    }

    static CountExpiringResponse sum(CountExpiringResponse one, CountExpiringResponse other) {
        return CountExpiringResponse.newBuilder()
                .setPartitions(one.getPartitions() + other.getPartitions())
                .setTotalRecords(one.getTotalRecords() + other.getTotalRecords())
                .setExpiredRecords(one.getExpiredRecords() + other.getExpiredRecords())
                .setOverdueRecords(one.getOverdueRecords() + other.getOverdueRecords())
                .setArchivedRecords(one.getArchivedRecords() + other.getArchivedRecords())
                .build();
    }
}
