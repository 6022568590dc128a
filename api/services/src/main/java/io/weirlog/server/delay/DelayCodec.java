package io.weirlog.server.delay;

import io.weirlog.coordinator.delay.DelayedBatch;
import io.weirlog.coordinator.delay.StepLog;
import io.weirlog.server.Uuids;
import io.weirlog.storage.v1.DelayCheckpoint;
import io.weirlog.storage.v1.DelayEntry;
import io.weirlog.storage.v1.DelayParcel;
import io.weirlog.v1.Record;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the records of `__delayed`.
public final class DelayCodec {
    private DelayCodec() {}

    public static Record encode(DelayedBatch parcel) {
        var address = parcel.address();
        var content = parcel.content();
        return record(DelayEntry.newBuilder()
                .setParcel(DelayParcel.newBuilder()
                        .setTopicId(Uuids.bytes(address.partition().topicId()))
                        .setPartition(address.partition().partition())
                        .setTopic(address.topic())
                        .setMetadataIndex(address.metadataIndex())
                        .setDueMillis(parcel.dueMillis())
                        .setPostponements(parcel.postponements())
                        .setRecords(content.records())
                        .setRecordCount(content.count())
                        .setBatchBytes(content.batchBytes())
                        .setKeyless(content.keyless())));
    }

    public static Record encode(StepLog.Checkpoint checkpoint) {
        var stored = DelayCheckpoint.newBuilder()
                .setCursor(checkpoint.cursor())
                .setDroppedRecords(checkpoint.droppedRecords());
        checkpoint
                .drops()
                .forEach(drop -> stored.addDropsBuilder().setTopic(drop.topic()).setRecords(drop.records()));
        return record(DelayEntry.newBuilder().setCheckpoint(stored));
    }

    private static Record record(DelayEntry.Builder entry) {
        return Record.newBuilder().setValue(entry.build().toByteString()).build();
    }

    static StepLog.Entry decode(long offset, long timestampMillis, @Nullable ByteBuffer value) throws IOException {
        var entry = value == null ? DelayEntry.getDefaultInstance() : DelayEntry.parseFrom(value);
        return switch (entry.getEntryCase()) {
            case PARCEL -> new StepLog.Held(offset, timestampMillis, parcel(entry.getParcel()));
            case CHECKPOINT ->
                new StepLog.Checkpoint(
                        entry.getCheckpoint().getCursor(),
                        entry.getCheckpoint().getDroppedRecords(),
                        entry.getCheckpoint().getDropsList().stream()
                                .map(drop -> new StepLog.Drop(drop.getTopic(), drop.getRecords()))
                                .toList());
            case ENTRY_NOT_SET -> throw new IOException("the entry at offset " + offset + " is of an unknown kind");
        };
    }

    private static DelayedBatch parcel(DelayParcel stored) throws IOException {
        var partition = Uuids.partition(stored.getTopicId(), stored.getPartition())
                .orElseThrow(() -> new IOException("a parcel names no partition"));
        return new DelayedBatch(
                new DelayedBatch.Address(partition, stored.getTopic(), stored.getMetadataIndex()),
                stored.getDueMillis(),
                stored.getPostponements(),
                new DelayedBatch.Content(
                        stored.getRecords(), stored.getRecordCount(), stored.getBatchBytes(), stored.getKeyless()));
    }
}
