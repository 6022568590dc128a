package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.record.Compression;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.Uuids;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.Record;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// A topic with one partition, whose writer remembers each record that it has sent through the gRPC contract.
final class SimLedger {
    private static final int KEY_BYTES = 6;
    private static final ByteString KEY_END = ByteString.copyFromUtf8(".");
    /// The headers of a batch and of its one record, its key, and the frame of any codec.
    private static final int OVERHEAD_BYTES_MAX = 120 + KEY_BYTES + 1;

    final SimInternalTopic topic;
    final TopicPartition id;

    /// By offset.
    final NavigableMap<Long, Sent> acknowledged = new TreeMap<>();

    private final ClusterSim cluster;
    private final SimCaller caller;

    /// The records whose outcome is unknown, by their values.
    private final Map<ByteString, Sent> doubtful = new HashMap<>();

    /// The records that were acknowledged or read, with their offsets.
    private final Map<Sent, Long> committed = new LinkedHashMap<>();

    private int records;

    /// @param timeMillis its timestamp
    /// @param sentMillis the time of the run at which it was sent
    /// @param sharesKey whether compaction may replace it with a later record
    record Sent(ByteString value, long timeMillis, long sentMillis, boolean sharesKey) {
        @Override
        public String toString() {
            return "the record of time " + timeMillis + ", sent at " + sentMillis;
        }
    }

    /// @param start the log start offset
    /// @param end the last stable offset
    /// @param isDecided whether no transaction is open
    record Served(long start, long end, NavigableMap<Long, Sent> records, boolean isDecided) {}

    SimLedger(SimInternalTopic topic, SimCaller caller) {
        this.topic = topic;
        this.id = new TopicPartition(topic.id(), 0);
        this.cluster = topic.cluster();
        this.caller = caller;
    }

    void create(Map<String, String> configs) {
        var all = new HashMap<>(configs);
        all.putIfAbsent(TopicConfigs.CLEANUP_POLICY, "delete");
        // A full index closes a segment after a few records.
        all.put(TopicConfigs.SEGMENT_INDEX_BYTES, "64");
        all.put(TopicConfigs.INDEX_INTERVAL_BYTES, "200");
        var codec = cluster.producers.anyCodec();
        if (codec != Compression.NONE) {
            all.put(TopicConfigs.COMPRESSION_TYPE, codec.configValue());
        }
        topic.create(1, cluster.plan.replicas(), all);
    }

    /// Its value is random, so no codec shrinks it.
    Sent newRecord(long timeMillis) {
        var bytes = new byte[200 + caller.random().nextInt(300)];
        caller.random().nextBytes(bytes);
        return new Sent(ByteString.copyFrom(bytes), timeMillis, cluster.world.nowMillis(), ++records % 3 == 0);
    }

    /// Notes that a record may reach the topic from now on.
    Record send(Sent sent) {
        doubtful.put(sent.value(), sent);
        return Record.newBuilder()
                .setKey(sent.value()
                        .substring(0, sent.sharesKey() ? 0 : KEY_BYTES)
                        .concat(KEY_END))
                .setTimestamp(ProtoTimes.timestamp(Instant.ofEpochMilli(sent.timeMillis())))
                .setValue(sent.value())
                .build();
    }

    void acknowledge(Sent sent, long offset) {
        doubtful.remove(sent.value());
        committed.put(sent, offset);
        check(acknowledged.put(offset, sent) == null, "lost: offset %s of %s is given out twice", offset, topic.name());
    }

    /// Makes one attempt to append a record.
    boolean write(long timeMillis) {
        var sent = newRecord(timeMillis);
        var request = AppendRequest.newBuilder()
                .setTopic(topic.name())
                .setTopicId(Uuids.bytes(topic.id()))
                .setPartition(0);
        request.getRecordsBuilder().addRecords(send(sent));
        var offset = caller.call(ProducerServiceGrpc.getAppendMethod(), request.build())
                .map(response -> response.getResults(0))
                .filter(result -> result.hasAppended() && !isForked())
                .map(result -> result.getAppended().getBaseOffset());
        offset.ifPresent(at -> acknowledge(sent, at));
        return offset.isPresent();
    }

    Map<Sent, Long> committed() {
        return committed;
    }

    /// Returns the records that were sent, and neither acknowledged nor read.
    Collection<Sent> unconfirmed() {
        return doubtful.values().stream()
                .filter(sent -> !committed.containsKey(sent))
                .toList();
    }

    /// Whether two histories may have written the topic. [RecoveryOracle] judges these in the main topic.
    boolean isForked() {
        return cluster.plan.has(Fault.OLDER_NODES) && cluster.metadata.lost().isPresent();
    }

    /// Returns the most bytes that a log can have from this offset on.
    long bytesMaxFrom(long offset) {
        return Stream.concat(acknowledged.tailMap(offset).values().stream(), doubtful.values().stream())
                .mapToLong(sent -> sent.value().size() + OVERHEAD_BYTES_MAX)
                .sum();
    }

    List<SimReplica> replicas() {
        return SimReplica.of(
                cluster,
                cluster.metadata.latest().topics().byId(topic.id()).stream().toList());
    }

    /// Reads the topic to its end, requires each acknowledged record from its start on, and returns that start.
    long readAll() {
        var served = readAtRest(topic);
        var missing = new TreeSet<>(acknowledged.tailMap(served.start()).keySet());
        missing.removeAll(served.records().keySet());
        check(missing.isEmpty(), "lost: %s does not serve the offsets %s", topic.name(), missing);
        return served.start();
    }

    private Served readAtRest(SimInternalTopic from) {
        var served = read(from);
        for (var attempts = 1; served.isEmpty() && attempts < 10; attempts++) {
            caller.pause(500_000);
            served = read(from);
        }
        check(served.isPresent(), "liveness: %s cannot be read at rest", from.name());
        return served.orElseThrow();
    }

    /// Reads the topic or a copy of it to its end, and compares each record. Returns empty if a call failed.
    Optional<Served> read(SimInternalTopic from) {
        var request = FetchRequest.newBuilder().setIsolation(Isolation.ISOLATION_READ_COMMITTED);
        var position = request.addPartitionsBuilder().setTopic(from.name()).setTopicId(Uuids.bytes(from.id()));
        var served = new TreeMap<Long, Sent>();
        var start = 0L;
        while (true) {
            var page = caller.call(ConsumerServiceGrpc.getFetchMethod(), request.build())
                    .map(response -> response.getPartitions(0))
                    .orElse(null);
            if (page == null) {
                return Optional.empty();
            }
            var first = Long.parseLong(page.getProblem().getMetadataOrDefault("log_start_offset", "0"));
            if (first > position.getOffset()) {
                start = first;
                position.setOffset(first);
                continue;
            }
            if (page.hasProblem()) {
                return Optional.empty();
            }
            page.getRecords().getRecordsList().forEach(record -> served.put(record.getOffset(), compare(record)));
            var end = page.getLastStableOffset();
            if (position.setOffset(page.getNextOffset()).getOffset() >= end) {
                return Optional.of(new Served(start, end, served, end >= page.getHighWatermark()));
            }
        }
    }

    /// Returns the record that was sent, which must be equal.
    Sent compare(ConsumedRecord record) {
        var sent = acknowledged.getOrDefault(record.getOffset(), doubtful.get(record.getValue()));
        check(
                sent != null
                        && sent.value().equals(record.getValue())
                        && sent.timeMillis()
                                == ProtoTimes.instant(record.getTimestamp()).toEpochMilli(),
                "lost: offset %s of %s differs from %s",
                record.getOffset(),
                topic.name(),
                String.valueOf(sent));
        committed.put(Objects.requireNonNull(sent), record.getOffset());
        return sent;
    }
}
