package io.weirlog.server.mover;

import com.google.protobuf.InvalidProtocolBufferException;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.delay.DelayedBatch;
import io.weirlog.coordinator.delay.Move;
import io.weirlog.coordinator.delay.Target;
import io.weirlog.record.BatchFormat;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.delay.DelayCodec;
import io.weirlog.server.partition.RecordCodec;
import io.weirlog.server.partition.RecordEncoder;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.transaction.WritePlan;
import io.weirlog.v1.Compression;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Record;
import io.weirlog.v1.RecordList;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Packs delayed records into parcels ([DelayedBatch]), and turns those into the parts of a transaction.
final class DelayedBatches {
    /// The target size of a parcel. A single record may exceed it.
    private static final int BYTES_TARGET = 256 << 10;

    private DelayedBatches() {}

    /// Drops the records' timestamps: an old one could be refused at delivery, or fall to retention at once.
    ///
    /// @throws ProblemException if the topic would refuse a record
    static List<DelayedBatch.Content> pack(List<Record> records, Target.Open limits) {
        List<DelayedBatch.Content> contents = new ArrayList<>();
        var packed = RecordList.newBuilder();
        int packedBytes = 0;
        for (var record : records) {
            int bytes = validatedBytes(record, limits);
            if (packedBytes > 0 && packedBytes + bytes > Math.min(BYTES_TARGET, limits.batchBytesMax())) {
                contents.add(content(packed.build(), packedBytes));
                packed.clear();
                packedBytes = 0;
            }
            packed.addRecords(
                    record.hasTimestamp() ? record.toBuilder().clearTimestamp().build() : record);
            packedBytes += bytes;
        }
        contents.add(content(packed.build(), packedBytes));
        return contents;
    }

    private static int validatedBytes(Record record, Target.Open limits) {
        long bytes = RecordCodec.encodedBytesMax(record);
        if (bytes > limits.batchBytesMax()) {
            throw new ProblemException(RecordEncoder.tooLarge(
                    ErrorReason.ERROR_REASON_RECORD_TOO_LARGE,
                    "a delayed record's uncompressed batch",
                    bytes + BatchFormat.HEADER_BYTES,
                    limits.batchBytesMax() + BatchFormat.HEADER_BYTES));
        }
        if (limits.keysRequired() && !record.hasKey()) {
            throw new ProblemException(RecordEncoder.keyMissing());
        }
        return (int) bytes;
    }

    private static DelayedBatch.Content content(RecordList records, int batchBytes) {
        boolean keyless = !records.getRecordsList().stream().allMatch(Record::hasKey);
        return new DelayedBatch.Content(records.toByteString(), records.getRecordsCount(), batchBytes, keyless);
    }

    static WritePlan.Part inStep(TopicPartition step, Stream<Record> entries) {
        return new WritePlan.Part(
                step,
                InternalTopics.DELAYED,
                Compression.COMPRESSION_NONE,
                RecordList.newBuilder().addAllRecords(entries.toList()).build());
    }

    /// @param source the partition of `__delayed` that the parcels leave
    static List<WritePlan.Part> parts(Move move, TopicPartition source, Targets targets) {
        Map<Integer, Stream<Record>> entries = new TreeMap<>();
        move.passed()
                .forEach((step, parcels) -> entries.put(step, parcels.stream().map(DelayCodec::encode)));
        entries.merge(source.partition(), Stream.of(DelayCodec.encode(move.checkpoint())), Stream::concat);
        List<WritePlan.Part> parts = new ArrayList<>();
        entries.forEach((step, some) -> parts.add(inStep(new TopicPartition(source.topicId(), step), some)));
        move.delivered().values().forEach(parcels -> parts.add(delivery(parcels, targets)));
        return parts;
    }

    private static WritePlan.Part delivery(List<DelayedBatch> parcels, Targets targets) {
        var records = RecordList.newBuilder();
        long bytes = 0;
        for (var parcel : parcels) {
            try {
                records.mergeFrom(parcel.content().records());
            } catch (InvalidProtocolBufferException e) {
                throw new UncheckedIOException(e);
            }
            bytes += parcel.content().batchBytes();
        }
        var address = parcels.getFirst().address();
        var id = address.partition();
        return new WritePlan.Part(id, address.topic(), targets.compression(id.topicId(), bytes), records.build());
    }
}
