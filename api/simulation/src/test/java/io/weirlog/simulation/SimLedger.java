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
import io.weirlog.v1.ProducerServiceGrpc;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// A topic with one partition, whose writer remembers each record that it has sent through the gRPC contract.
final class SimLedger {
    /// The headers of a batch and of its one record, and the frame of any codec.
    private static final int OVERHEAD_BYTES_MAX = 120;

    final SimInternalTopic topic;
    final TopicPartition id;

    /// By offset.
    final NavigableMap<Long, Sent> acknowledged = new TreeMap<>();

    private final ClusterSim cluster;
    private final SimCaller caller;

    /// The records whose outcome is unknown, by their values.
    private final Map<ByteString, Sent> doubtful = new HashMap<>();

    /// @param timeMillis its timestamp
    /// @param sentMillis the time of the run at which it was sent
    record Sent(ByteString value, long timeMillis, long sentMillis) {
        @Override
        public String toString() {
            return "the record of time " + timeMillis + ", sent at " + sentMillis;
        }
    }

    /// @param start the log start offset
    record Served(long start, Set<Long> offsets) {}

    SimLedger(SimInternalTopic topic, SimCaller caller) {
        this.topic = topic;
        this.id = new TopicPartition(topic.id(), 0);
        this.cluster = topic.cluster();
        this.caller = caller;
    }

    void create(Map<String, String> configs) {
        var all = new HashMap<>(configs);
        all.put(TopicConfigs.CLEANUP_POLICY, "delete");
        // A full index closes a segment after a few records.
        all.put(TopicConfigs.SEGMENT_INDEX_BYTES, "64");
        all.put(TopicConfigs.INDEX_INTERVAL_BYTES, "200");
        var codec = cluster.producers.anyCodec();
        if (codec != Compression.NONE) {
            all.put(TopicConfigs.COMPRESSION_TYPE, codec.configValue());
        }
        topic.create(1, cluster.plan.replicas(), all);
    }

    /// Makes one attempt to append a record. Its value is random, so no codec shrinks it.
    boolean write(long timeMillis) {
        var bytes = new byte[200 + caller.random().nextInt(300)];
        caller.random().nextBytes(bytes);
        var sent = new Sent(ByteString.copyFrom(bytes), timeMillis, cluster.world.nowMillis());
        var request = AppendRequest.newBuilder()
                .setTopic(topic.name())
                .setTopicId(Uuids.bytes(topic.id()))
                .setPartition(0);
        request.getRecordsBuilder()
                .addRecordsBuilder()
                .setTimestamp(ProtoTimes.timestamp(Instant.ofEpochMilli(timeMillis)))
                .setValue(sent.value());
        doubtful.put(sent.value(), sent);
        var offset = caller.call(ProducerServiceGrpc.getAppendMethod(), request.build())
                .map(response -> response.getResults(0))
                .filter(result -> result.hasAppended() && !isForked())
                .map(result -> result.getAppended().getBaseOffset());
        offset.ifPresent(at -> {
            doubtful.remove(sent.value());
            check(acknowledged.put(at, sent) == null, "lost: offset %s of %s is given out twice", at, topic.name());
        });
        return offset.isPresent();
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
        missing.removeAll(served.offsets());
        check(missing.isEmpty(), "lost: %s does not serve the offsets %s", topic.name(), missing);
        return served.start();
    }

    Served readAtRest(SimInternalTopic from) {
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
        var request = FetchRequest.newBuilder();
        var position = request.addPartitionsBuilder().setTopic(from.name()).setTopicId(Uuids.bytes(from.id()));
        var served = new HashSet<Long>();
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
            page.getRecords().getRecordsList().forEach(record -> {
                compare(record);
                served.add(record.getOffset());
            });
            if (position.setOffset(page.getNextOffset()).getOffset() >= page.getHighWatermark()) {
                return Optional.of(new Served(start, served));
            }
        }
    }

    private void compare(ConsumedRecord record) {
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
    }
}
