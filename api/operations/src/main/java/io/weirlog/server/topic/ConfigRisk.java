package io.weirlog.server.topic;

import io.weirlog.internal.v1.CountExpiringResponse;
import io.weirlog.log.LogConfig;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.partition.TopicSettings;
import io.weirlog.v1.DeletionEstimate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Locale;
import java.util.OptionalLong;

/// The ways in which a change of a topic's configs can delete records that its present configs keep. Pure.
///
/// @param after the log config after the change
/// @param expires whether retention by age or by size becomes stricter
/// @param compacts whether compaction begins, or reaches younger records
/// @param followsQueue whether another queue begins to delete its finished jobs
/// @param dropsArchive whether the archive ends, and the disks keep less than it has
record ConfigRisk(
        TopicImage topic,
        LogConfig after,
        boolean expires,
        boolean compacts,
        boolean followsQueue,
        boolean dropsArchive) {
    static ConfigRisk of(TopicImage topic, TopicImage changed, TopicSettings settings) {
        var before = settings.proposed(topic);
        var after = settings.proposed(changed);
        var was = TopicConfigs.effective(topic.configs());
        var is = TopicConfigs.effective(changed.configs());
        var queue = is.text(TopicConfigs.RETENTION_QUEUE);
        return new ConfigRisk(
                topic,
                after,
                isLess(after.expiryMillis(), before.expiryMillis())
                        || isLess(after.expiryBytes(), before.expiryBytes()),
                after.compacted() && !after.suspendsCompaction() && compactsMore(before, after),
                !queue.isEmpty()
                        && after.deleting()
                        && !after.suspendsRetention()
                        && (!queue.equals(was.text(TopicConfigs.RETENTION_QUEUE))
                                || !before.deleting()
                                || before.suspendsRetention()),
                was.isTiered()
                        && !is.isArchived()
                        && (isLess(is.localRetentionMillis(), after.expiryMillis())
                                || isLess(is.localRetentionBytes(), after.expiryBytes())));
    }

    private static boolean compactsMore(LogConfig before, LogConfig after) {
        return !before.compacted()
                || before.suspendsCompaction()
                || after.compaction().lagMillisMin() < before.compaction().lagMillisMin()
                || (before.waitsForQueues() && !after.waitsForQueues());
    }

    /// Compares two limits, of which an empty one is unlimited.
    private static boolean isLess(OptionalLong limit, OptionalLong other) {
        return limit.orElse(Long.MAX_VALUE) < other.orElse(Long.MAX_VALUE);
    }

    boolean mayDelete() {
        return expires || compacts || followsQueue || dropsArchive;
    }

    /// @param obstacle says why some partitions may be missing from the counts
    DeletionEstimate estimate(CountExpiringResponse counted, String obstacle) {
        long total = counted.getTotalRecords();
        long expired = expires ? counted.getExpiredRecords() : 0;
        long overdue = expires ? counted.getOverdueRecords() : 0;
        long archived = dropsArchive ? counted.getArchivedRecords() : 0;
        int uncounted = topic.partitions().size() - counted.getPartitions();
        var warnings = new ArrayList<String>();
        if (expired > 0) {
            warnings.add("retention will delete " + share(expired, total) + " at its next check" + limits());
        }
        if (overdue > 0) {
            warnings.add("retention will delete " + share(overdue, total)
                    + " later, with the last write of their segment" + limits());
        }
        if (archived > 0) {
            warnings.add("only the archive has " + share(archived, total)
                    + ": those beyond local.retention.ms and local.retention.bytes will be deleted with it");
        }
        if (compacts && total > expired) {
            warnings.add("compaction will delete all but the latest record of each key, among "
                    + share(total - expired, total));
        }
        if (followsQueue && total > expired) {
            warnings.add("the queue of retention.queue will delete the jobs that it has finished, among "
                    + share(total - expired, total));
        }
        if (uncounted > 0) {
            warnings.add(
                    "the change may delete records in %s of the %s partitions of topic %s that were not counted: %s"
                            .formatted(uncounted, topic.partitions().size(), topic.name(), obstacle));
        }
        return DeletionEstimate.newBuilder()
                .setMayDelete(mayDelete())
                .setRecords(expired)
                .setRecordsMax(compacts || followsQueue ? total : Math.min(total, expired + overdue + archived))
                .setTotalRecords(total)
                .setUncountedPartitions(uncounted)
                .addAllWarnings(warnings)
                .build();
    }

    private String share(long records, long total) {
        return String.format(Locale.ROOT, "%,d of the %,d records of topic %s", records, total, topic.name());
    }

    /// Names the limits with their units, because a missing unit is the usual mistake.
    private String limits() {
        var limits = new ArrayList<String>();
        after.expiryMillis().ifPresent(millis -> limits.add(age(Duration.ofMillis(millis))));
        after.expiryBytes().ifPresent(bytes -> limits.add(count(bytes, "byte") + " of each partition"));
        return ": it keeps " + String.join(", and ", limits);
    }

    private static String age(Duration age) {
        long millis = age.toMillis();
        if (millis == 0 || millis % 1000 != 0) {
            return count(millis, "millisecond");
        }
        if (age.toSecondsPart() != 0 || age.toMinutesPart() != 0) {
            return count(age.toSeconds(), "second");
        }
        return age.toHoursPart() == 0 ? count(age.toDays(), "day") : count(age.toHours(), "hour");
    }

    private static String count(long count, String unit) {
        return String.format(Locale.ROOT, "%,d %s%s", count, unit, count == 1 ? "" : "s");
    }
}
