package io.weirlog.server.delay;

import com.google.common.hash.Hashing;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.delay.DelayedBatch;
import io.weirlog.coordinator.delay.StepLog;
import io.weirlog.server.Uuids;
import io.weirlog.storage.v1.DelayCheckpoint;
import io.weirlog.storage.v1.DelayEntry;
import io.weirlog.storage.v1.DelayParcel;
import io.weirlog.v1.Record;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the records of `__delayed`.
public final class DelayCodec {
    private DelayCodec() {}

    public static Record encode(DelayedBatch parcel) {
        return record(DelayEntry.newBuilder().setParcel(stored(parcel)));
    }

    public static DelayParcel stored(DelayedBatch parcel) {
        var address = parcel.address();
        var content = parcel.content();
        var stored = DelayParcel.newBuilder()
                .setTopicId(Uuids.bytes(address.partition().topicId()))
                .setPartition(address.partition().partition())
                .setTopic(address.topic())
                .setMetadataIndex(address.metadataIndex())
                .setGeneration(address.generation())
                .setDueMillis(parcel.dueMillis())
                .setPostponements(parcel.postponements())
                .setRecords(content.records())
                .setRecordCount(content.count())
                .setBatchBytes(content.batchBytes())
                .setKeyless(content.keyless());
        content.id().ifPresent(stored::setId);
        return stored.build();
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

    public static StepLog.Entry decode(
            TopicPartition step, long offset, long timestampMillis, @Nullable ByteBuffer value) throws IOException {
        var entry = value == null ? DelayEntry.getDefaultInstance() : DelayEntry.parseFrom(value);
        return switch (entry.getEntryCase()) {
            case PARCEL ->
                new StepLog.Held(offset, timestampMillis, parcel(identified(entry.getParcel(), step, offset)));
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
                new DelayedBatch.Address(
                        partition, stored.getTopic(), stored.getMetadataIndex(), stored.getGeneration()),
                stored.getDueMillis(),
                stored.getPostponements(),
                content(stored));
    }

    public static DelayedBatch.Content content(DelayParcel stored) {
        return new DelayedBatch.Content(
                stored.getRecords(),
                stored.getRecordCount(),
                stored.getBatchBytes(),
                stored.getKeyless(),
                stored.hasId() ? OptionalLong.of(stored.getId()) : OptionalLong.empty());
    }

    /// Gives a parcel the id of its first place. Movers and backups must compute the same one, so the hash never
    /// changes. The due time keeps two parcels apart if an unclean election has reused the offset.
    private static DelayParcel identified(DelayParcel stored, TopicPartition step, long offset) {
        if (stored.hasId()) {
            return stored;
        }
        var place = ByteBuffer.allocate(4 * Long.BYTES + Integer.BYTES)
                .put(Uuids.bytes(step.topicId()).toByteArray())
                .putInt(step.partition())
                .putLong(offset)
                .putLong(stored.getDueMillis());
        return stored.toBuilder()
                .setId(Hashing.farmHashFingerprint64().hashBytes(place.array()).asLong())
                .build();
    }
}
