package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import com.google.protobuf.ByteString;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.ProtoTimes;
import io.weirlog.simulation.LogContent.Entry;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.FetchedPartition;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.ProducerServiceGrpc;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// The records that a topic owes its readers: those that a restore has promised, and those acknowledged since.
final class OwedTopic {
    /// Clients see no epochs.
    private static final int NO_EPOCH = 0;

    final String name;
    final boolean isCompacted;
    private final List<NavigableMap<Long, Entry>> partitions = new ArrayList<>();

    /// The values of records that may or may not be served, such as those of failed appends.
    private final Set<Long> doubtful = new HashSet<>();

    /// The last offset of the first partition's last archived batch that names a schema, or -1.
    long lastWithSchema = -1;

    private OwedTopic(String name, boolean isCompacted) {
        this.name = name;
        this.isCompacted = isCompacted;
    }

    /// Returns the committed records that the heads of a topic name.
    static OwedTopic archivedBy(TopicImage topic, ObjectStore store) {
        var owed = new OwedTopic(
                topic.name(), TopicConfigs.effective(topic.configs()).isCompacted());
        topic.partitions().forEach(_ -> owed.partitions.add(new TreeMap<>()));
        topic.archive().heads().forEach((partition, head) -> {
            LogContent.Visitor add = (offset, entry) -> owed.partitions
                    .get(partition)
                    .put(offset, new Entry(NO_EPOCH, entry.value(), entry.key(), entry.deletes()));
            for (var object : StoredHead.read(store, head).objects()) {
                StoredHead.forEachBatch(store, object, (batch, isAborted) -> {
                    if (!isAborted && !batch.isControl()) {
                        LogContent.visit(batch, head.start().value(), head.end().value(), add);
                        if (partition == 0 && LogContent.namesSchema(batch)) {
                            owed.lastWithSchema = batch.lastOffset();
                        }
                    }
                });
            }
        });
        return owed;
    }

    OwedTopic copyAs(String other) {
        var copy = new OwedTopic(other, isCompacted);
        partitions.forEach(records -> copy.partitions.add(new TreeMap<>(records)));
        copy.doubtful.addAll(doubtful);
        copy.lastWithSchema = lastWithSchema;
        return copy;
    }

    /// Returns the offsets of the records that this topic owes, and another one does not.
    List<Long> beyond(OwedTopic other) {
        return IntStream.range(0, partitions.size())
                .boxed()
                .flatMap(i -> lasting(partitions.get(i)).stream()
                        .filter(offset -> !Objects.equals(
                                partitions.get(i).get(offset),
                                other.partitions.get(i).get(offset))))
                .toList();
    }

    List<Long> offsets(int partition) {
        return List.copyOf(partitions.get(partition).keySet());
    }

    /// Adds the records that another history has before `end`.
    void continueWith(OwedTopic other, int partition, long end) {
        doubtful.addAll(other.doubtful);
        other.partitions.get(partition).headMap(end).forEach((offset, entry) -> {
            var own = partitions.get(partition).put(offset, entry);
            check(own == null || own.equals(entry), "lost: a newer head replaces the record at %s", offset);
        });
    }

    /// Gives up offsets of the first partition. A disk may still serve them.
    void mayLack(long start, long end) {
        var lost = partitions.getFirst().subMap(start, end);
        lost.values().forEach(entry -> doubtful.add(entry.value()));
        lost.clear();
    }

    /// Appends a few records to each partition.
    void write(SimSite site) {
        for (var i = site.caller.random().nextInt(1, 5) * partitions.size(); i > 0; i--) {
            var partition = i % partitions.size();
            site.await("take a record", () -> append(site, partition));
            site.caller.pause(60_000);
        }
    }

    /// Each attempt has a new value and key. A record's time is its value, as in the first cluster.
    boolean append(SimSite site, int partition) {
        var value = Math.toIntExact(site.cluster.world.nowMicros());
        var request = AppendRequest.newBuilder()
                .setTopic(name)
                .setPartition(partition)
                .setTimeout(ProtoTimes.duration(Duration.ofMillis(500)));
        request.getRecordsBuilder()
                .addRecordsBuilder()
                .setTimestamp(ProtoTimes.timestamp(Instant.ofEpochMilli(value)))
                .setKey(ByteString.copyFrom(ByteBuffer.allocate(Integer.BYTES).putInt(0, value)))
                .setValue(ByteString.copyFrom(new byte[site.caller.random().nextInt(400)]));
        var result = site.call(ProducerServiceGrpc.getAppendMethod(), request.build())
                .map(response -> response.getResults(0));
        if (result.isEmpty() || result.get().hasFailure()) {
            result.ifPresent(
                    failed -> site.note(failed.getFailure().getProblem().getMessage()));
            doubtful.add((long) value);
            return false;
        }
        var offset = result.get().getAppended().getBaseOffset();
        var records = partitions.get(partition);
        check(
                records.ceilingKey(offset) == null,
                "lost: %s gives out offset %s of %s-%s again",
                site.cluster.name,
                offset,
                name,
                partition);
        records.put(offset, new Entry(NO_EPOCH, value, value, false));
        return true;
    }

    /// Reads the whole topic, as a reader of committed records.
    void checkServed(SimSite site) {
        for (var partition = 0; partition < partitions.size(); partition++) {
            var owed = partitions.get(partition);
            if (!owed.isEmpty()) {
                var reader = new Reader(site, partition, owed.firstKey());
                site.await(
                        "serve " + name + "-" + partition + " up to " + owed.lastKey(),
                        () -> reader.readPast(owed.lastKey()));
                compare(site.cluster.name + name + "-" + partition, owed, reader.served);
            }
        }
    }

    private void compare(String where, NavigableMap<Long, Entry> owed, NavigableMap<Long, Entry> served) {
        served.forEach((offset, entry) -> check(
                entry.equals(owed.get(offset)),
                "A6: %s serves %s at %s instead of %s",
                where,
                entry,
                offset,
                String.valueOf(owed.get(offset))));
        var missing = new TreeSet<>(lasting(owed));
        missing.removeAll(served.keySet());
        check(missing.isEmpty(), "lost: %s does not serve the offsets %s", where, missing);
        check(lasting(owed).equals(lasting(served)), "C1: deleted keys return in %s", where);
    }

    /// Returns the offsets that compaction keeps for ever.
    private Set<Long> lasting(NavigableMap<Long, Entry> records) {
        if (!isCompacted) {
            return records.keySet();
        }
        var latest = new TreeMap<Integer, Long>();
        records.forEach((offset, entry) -> latest.compute(entry.key(), (_, _) -> entry.deletes() ? null : offset));
        return new TreeSet<>(latest.values());
    }

    private final class Reader {
        final NavigableMap<Long, Entry> served = new TreeMap<>();
        private final SimSite site;
        private final int partition;
        private long position;

        Reader(SimSite site, int partition, long position) {
            this.site = site;
            this.partition = partition;
            this.position = position;
        }

        boolean readPast(long last) {
            for (var before = -1L; before < position && position <= last; ) {
                before = position;
                var request = FetchRequest.newBuilder().setIsolation(Isolation.ISOLATION_READ_COMMITTED);
                request.addPartitionsBuilder()
                        .setTopic(name)
                        .setPartition(partition)
                        .setOffset(position);
                site.call(ConsumerServiceGrpc.getFetchMethod(), request.build())
                        .ifPresent(response -> take(response.getPartitions(0)));
            }
            return position > last;
        }

        private void take(FetchedPartition fetched) {
            var problem = fetched.getProblem();
            check(
                    problem.getReason() != ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
                    "lost: %s refuses an owed record: %s",
                    site.cluster.name,
                    problem.getMessage());
            site.note("at " + position + " " + problem.getMessage());
            for (var record : fetched.getRecords().getRecordsList()) {
                var value = ProtoTimes.instant(record.getTimestamp()).toEpochMilli();
                var key =
                        record.hasKey() ? record.getKey().asReadOnlyByteBuffer().getInt() : 0;
                if (!doubtful.contains(value)) {
                    served.put(record.getOffset(), new Entry(NO_EPOCH, value, key, !record.hasValue()));
                }
            }
            position = Math.max(position, fetched.getNextOffset());
        }
    }
}
