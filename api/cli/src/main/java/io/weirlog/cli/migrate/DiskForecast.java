package io.weirlog.cli.migrate;

import io.weirlog.client.DiskDescription;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.kafka.migrate.ConfigNames;
import io.weirlog.kafka.migrate.KafkaSource;
import io.weirlog.kafka.migrate.SourceException;
import io.weirlog.kafka.migrate.SourceRange;
import io.weirlog.server.config.Units;
import java.util.List;

/// Estimates the disk space of the copies from the sizes on Kafka's disks, and compares it with Weirlog's free space.
record DiskForecast(KafkaSource source, WeirlogClient target, Copies copies, MigrationOptions options) {
    private static final int USUAL_REPLICATION_FACTOR = 3;

    void check(List<TopicMigration> topics) {
        try {
            var sizes = source.localBytes();
            var disks = target.disks().list();
            long brokers =
                    disks.stream().map(DiskDescription::broker).distinct().count();
            int factor = options.replicationFactor().orElse((int) Math.min(USUAL_REPLICATION_FACTOR, brokers));
            long needed = 0;
            for (var topic : topics) {
                var plan = topic.plan();
                int replicas = plan.copy() instanceof TopicPlan.Copy.Begun
                        ? Copies.replicationFactor(target.admin().describeTopic(plan.name()))
                        : factor;
                long bytes = replicas * replicaBytes(topic, sizes.getOrDefault(plan.name(), 0L));
                topic.needs(bytes);
                needed += bytes;
            }
            requireRoom(needed, disks);
        } catch (MigrationFailed e) {
            topics.forEach(topic -> topic.failed(e));
        } catch (SourceException | WeirlogException e) {
            topics.forEach(topic -> topic.note("its size was not compared with the free space: " + e.getMessage()));
        }
    }

    static void requireRoom(long neededBytes, List<DiskDescription> disks) throws MigrationFailed {
        long free = disks.stream()
                .filter(disk -> disk.failure().isEmpty() && !disk.cordoned())
                .mapToLong(DiskDescription::usableBytes)
                .sum();
        if (neededBytes > free) {
            throw new MigrationFailed("the copies together need about " + Units.showSize(neededBytes)
                    + ", and Weirlog's disks have " + Units.showSize(free) + " free");
        }
    }

    /// Assumes that all offsets of a topic have the average size of those on Kafka's disks.
    private long replicaBytes(TopicMigration topic, long localBytes) {
        var plan = topic.plan();
        var ranges = plan.ranges().values();
        long starts = plan.topic().tiering().isEmpty()
                ? ranges.stream().mapToLong(SourceRange::start).sum()
                : source.localStarts(plan.topic());
        long localOffsets = ranges.stream().mapToLong(SourceRange::end).sum() - starts;
        long bytes = localOffsets <= 0 ? 0 : Math.round((double) localBytes / localOffsets * plan.toCopy());
        var chosen = options.configs().get(ConfigNames.REMOTE_STORAGE_ENABLE);
        boolean tiered = !plan.topic().isCompacted()
                && (chosen == null ? copies.staysTiered(plan.topic()) : Boolean.parseBoolean(chosen));
        if (tiered && plan.topic().tiering().isEmpty()) {
            topic.note("the estimate of disk space leaves it out: its local retention decides");
            return 0;
        }
        if (!tiered && localOffsets <= 0 && plan.toCopy() > 0) {
            topic.note("the estimate of disk space leaves it out: none of its records is on Kafka's disks");
        }
        return tiered ? Math.min(bytes, localBytes) : bytes;
    }
}
