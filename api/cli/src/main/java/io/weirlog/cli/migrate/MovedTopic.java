package io.weirlog.cli.migrate;

import io.weirlog.cli.support.Quantities;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.StartAt;
import io.weirlog.client.TopicConfig;
import io.weirlog.client.TopicDescription;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.kafka.migrate.ConfigNames;
import io.weirlog.kafka.migrate.KafkaSource;
import io.weirlog.kafka.migrate.SourceGroup;
import io.weirlog.kafka.migrate.SourceRange;
import io.weirlog.mirror.copy.RemotePartition;
import io.weirlog.record.Record;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.stream.Collectors;

/// A topic that an earlier run has opened. It is in use, so its records, configs and positions stay as they are.
final class MovedTopic {
    /// The offsets that are searched for Kafka's last record, which markers and aborted records may follow.
    private static final long TAIL_OFFSETS = 10_000;

    private final KafkaSource source;
    private final WeirlogClient target;
    private final TargetGroups groups;
    private final MigrationOptions options;
    private final TopicMigration topic;
    private final TopicDescription copy;
    /// The offsets that mean the same records in both clusters.
    private final SortedMap<Integer, SourceRange> shared = new TreeMap<>();

    private Optional<Proof> proof;

    MovedTopic(
            KafkaSource source,
            WeirlogClient target,
            MigrationOptions options,
            TopicMigration topic,
            TopicDescription copy) {
        this.source = source;
        this.target = target;
        this.groups = new TargetGroups(target);
        this.options = options;
        this.topic = topic;
        this.copy = copy;
        this.proof = Proof.of(copy).filter(known -> known.finished().isPresent());
    }

    /// Reports the records that Kafka has received since the move, and the options that come too late.
    void inspect(ComparedOffsets marks) throws MigrationFailed {
        var behind = new ArrayList<String>();
        long offsets = 0;
        for (var entry : topic.plan().ranges().entrySet()) {
            var partition = new PartitionRef(copy.name(), entry.getKey());
            var range = entry.getValue();
            long end = proof.isPresent()
                    ? proof.get().end(entry.getKey())
                    : unrecordedEnd(partition, range, marks.of(partition));
            if (entry.getKey() < copy.partitions().size()) {
                shared.put(entry.getKey(), new SourceRange(Math.min(range.start(), end), end, end));
            }
            if (range.end() > end && mayHaveRecords(partition, range, end)) {
                offsets += range.end() - end;
                behind.add("partition " + entry.getKey() + " from offset " + end);
            }
        }
        if (offsets > 0) {
            topic.failed(new MigrationFailed("it was written to in Kafka after the move, and "
                    + (proof.isPresent() ? "" : "up to ")
                    + Quantities.count(offsets, "offset") + " stayed behind ("
                    + String.join(", ", behind.subList(0, Math.min(10, behind.size())))
                    + (behind.size() > 10 ? ", ..." : "")
                    + "): stop the producer, and write these records to Weirlog"));
        }
        var present = copy.configs().stream().collect(Collectors.toMap(TopicConfig::key, TopicConfig::value));
        new TreeMap<>(options.configs()).forEach((key, value) -> {
            if (!value.equals(present.get(key))) {
                topic.note("it is open, so -c " + key + " is not applied: use weirlog topic alter");
            }
        });
    }

    /// Validates that the topic still has its last moved records. A restore may have ended before them.
    void checkEnds(ExecutorService threads, ProgressListener listener) throws InterruptedException {
        if (proof.isEmpty()) {
            return;
        }
        shared.forEach((number, range) -> topic.began(threads.submit(() -> {
            if (listener.isStopped()) {
                throw Migration.stopped();
            }
            var partition = new PartitionRef(copy.name(), number);
            if (offset(partition, StartAt.latest()) < range.end() || isOverwritten(partition, range)) {
                throw new MigrationFailed(partition + " has lost moved records before offset " + range.end()
                        + ", for example in a restore: keep Kafka until you have written them to Weirlog again");
            }
            return new TopicMigration.Moved(0, 0, range.end());
        })));
        topic.await();
    }

    /// Compares only the offsets that both sides have, because each expires and compacts by itself.
    private boolean isOverwritten(PartitionRef partition, SourceRange range) throws MigrationFailed {
        long from =
                Math.max(Math.max(range.start(), range.end() - TAIL_OFFSETS), offset(partition, StartAt.earliest()));
        if (!options.compares() || from >= range.end()) {
            return false;
        }
        try (var originals = source.records(partition.topic(), partition.partition(), from, range.end());
                var copies = RemotePartition.records(target, partition, from, range.end())) {
            var original = originals.next();
            for (var record = copies.next(); record.isPresent(); record = copies.next()) {
                long offset = record.get().offset();
                while (original.isPresent() && original.get().offset() < offset) {
                    original = originals.next();
                }
                if (original.isPresent() && original.get().offset() == offset && !original.equals(record)) {
                    return true;
                }
            }
            return false;
        }
    }

    /// Returns false if only markers and aborted records follow `from`.
    private boolean mayHaveRecords(PartitionRef partition, SourceRange range, long from) {
        if (range.start() > from || range.stableEnd() < range.end()) {
            return true;
        }
        try (var records = source.records(partition.topic(), partition.partition(), from, range.end())) {
            return records.next().isPresent();
        }
    }

    /// Returns where a copy without a proof ended. With `--no-compare` that was beyond the compared offset, so it also
    /// counts as complete if it has Kafka's last record.
    private long unrecordedEnd(PartitionRef partition, SourceRange range, long compared) throws MigrationFailed {
        if (compared >= range.end()
                || partition.partition() >= copy.partitions().size()) {
            return compared;
        }
        var last = Optional.<Record>empty();
        long from = Math.max(Math.max(compared, range.start()), range.stableEnd() - TAIL_OFFSETS);
        try (var records = source.records(partition.topic(), partition.partition(), from, range.stableEnd())) {
            for (var record = records.next(); record.isPresent(); record = records.next()) {
                last = record;
            }
        }
        long start = offset(partition, StartAt.earliest());
        if (offset(partition, StartAt.latest()) < range.stableEnd()) {
            return compared;
        }
        if (last.isEmpty() || last.get().offset() < start) {
            return Math.min(range.start(), start) >= range.end() ? range.end() : compared;
        }
        try (var copies = RemotePartition.records(
                target, partition, last.get().offset(), last.get().offset() + 1)) {
            return copies.next().equals(last) ? range.stableEnd() : compared;
        }
    }

    private long offset(PartitionRef partition, StartAt position) {
        return target.admin()
                .listOffsets(List.of(partition), position)
                .getFirst()
                .offset()
                .orElse(0);
    }

    /// Reports what [#take] would do.
    void foresee(SourceGroup group) {
        try {
            var missing = missing(group);
            if (!missing.isEmpty()) {
                groups.validate(group, missing.keySet(), Set.of(), topic::note);
                topic.note("group " + group.name() + " was not moved yet: --finish moves it");
            }
        } catch (MigrationFailed | WeirlogException e) {
            failed(group, e);
        }
    }

    /// Moves a group that earlier runs have missed, and returns the number of its partitions.
    int take(SourceGroup group) {
        try {
            var missing = missing(group);
            if (!missing.isEmpty()) {
                groups.move(group, missing, topic::note);
            }
            // A killed run may have moved the group without recording it.
            if (isUnrecorded(group)
                    && groups.positions(group).keySet().stream()
                            .anyMatch(one -> one.topic().equals(copy.name()))) {
                remember(group);
            }
            return missing.size();
        } catch (MigrationFailed | WeirlogException e) {
            failed(group, e);
            return 0;
        }
    }

    private void failed(SourceGroup group, Exception cause) {
        topic.failed(new MigrationFailed(
                "group " + group.name() + " was not moved: " + cause.getMessage() + GroupMigration.SKIP));
    }

    /// Returns whether the group is a selected reader that the proof does not name.
    private boolean isUnrecorded(SourceGroup group) {
        return group.offsets().containsKey(copy.name())
                && options.groups().test(group.name())
                && !options.skippedGroups().test(group.name())
                && proof.flatMap(Proof::readers)
                        .filter(readers -> readers.contains(group.name()))
                        .isEmpty();
    }

    /// Returns the positions that the group lacks in Weirlog.
    private Map<PartitionRef, GroupPosition> missing(SourceGroup group) throws MigrationFailed {
        var readers = proof.flatMap(Proof::readers);
        if (!isUnrecorded(group)) {
            return Map.of();
        }
        var ranges = new TreeMap<>(source.ranges(topic.plan().topic()));
        ranges.keySet().retainAll(shared.keySet());
        var missing = GroupPositions.of(group, Map.of(copy.name(), ranges), (_, note) -> topic.note(note));
        // The group may have read what Kafka has received since the move.
        missing.replaceAll((partition, position) -> new GroupPosition(
                Math.min(
                        position.nextOffset(),
                        Objects.requireNonNull(shared.get(partition.partition()))
                                .end()),
                position.note()));
        for (var present : new TreeMap<>(groups.positions(group)).entrySet()) {
            var inKafka = missing.remove(present.getKey());
            var range = shared.get(present.getKey().partition());
            if (inKafka != null
                    && range != null
                    && inKafka.nextOffset()
                            < Math.min(range.end(), present.getValue().nextOffset())) {
                var doubt = "it may have skipped " + present.getKey() + " from offset " + inKafka.nextOffset();
                if (readers.isPresent()) {
                    throw new MigrationFailed("it has begun in Weirlog without its offsets, and " + doubt
                            + ". Stop and delete it in Weirlog, and run --finish again");
                }
                topic.note("no record says that group " + group.name() + " was moved. If it was not, " + doubt);
            }
        }
        return missing;
    }

    /// A full list stays as it is, because without it no group would be known to have moved.
    private void remember(SourceGroup group) {
        var readers = proof.flatMap(Proof::readers).map(known -> known.with(group.name()));
        if (readers.flatMap(MovedGroups::text).isPresent()) {
            proof = proof.map(known -> known.withReaders(readers.orElseThrow()));
            target.admin()
                    .alterTopic(
                            copy.name(),
                            Map.of(ConfigNames.MIGRATION, proof.orElseThrow().text()),
                            Set.of());
        }
    }
}
