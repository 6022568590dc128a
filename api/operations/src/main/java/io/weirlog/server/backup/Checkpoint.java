package io.weirlog.server.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.archive.DamagedObjectException;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.server.Uuids;
import io.weirlog.storage.v1.CheckpointEnd;
import io.weirlog.storage.v1.CheckpointLandmark;
import io.weirlog.storage.v1.CheckpointReader;
import io.weirlog.storage.v1.CheckpointRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/// A cluster's metadata with the positions of its groups and queues. Integers are big-endian:
///
/// ```
/// magic "WLCP" | version i32 = 1 | CRC32C of the body, i32 | body: CheckpointRecord
/// ```
///
/// @param body the checkpoint's record without its readers
public record Checkpoint(CheckpointKey key, CheckpointRecord body, List<PackedReader> readers) {
    static final int BYTES_MAX = 256 << 20;

    private static final int MAGIC = 0x574c4350;
    private static final int VERSION = 1;
    private static final int HEADER_BYTES = 12;
    private static final int KEPT_MAX = 100;
    private static final int READERS = CheckpointRecord.READERS_FIELD_NUMBER;

    /// Adds the settled positions, which build on the previous checkpoint.
    Checkpoint continuing(Optional<Checkpoint> previous, List<CheckpointEnd> lagging, MetadataImage image) {
        var positions = SettledPositions.next(previous, readers, lagging, image, key.millis());
        return new Checkpoint(key, body.toBuilder().setEnds(positions.ends()).build(), positions.readers());
    }

    /// Returns this checkpoint with the keys of the earlier ones that a verification may expect.
    public Checkpoint namingKept(List<CheckpointKey> earlier, long keepMillis) {
        var next = body.toBuilder();
        CheckpointRetention.kept(earlier, this, keepMillis).stream()
                .limit(KEPT_MAX)
                .forEach(kept -> next.addKept(kept.text()));
        return new Checkpoint(key, next.build(), readers);
    }

    /// Returns why an earlier checkpoint is a landmark, if it is.
    public Optional<String> landmark(CheckpointKey earlier) {
        return body.getLandmarksList().stream()
                .filter(one -> one.getKey().equals(earlier.text()))
                .map(CheckpointLandmark::getReason)
                .findFirst();
    }

    public byte[] encode() throws IOException {
        long bodyBytes = body.getSerializedSize()
                + readers.stream()
                        .mapToLong(reader -> CodedOutputStream.computeBytesSize(READERS, reader.bytes()))
                        .sum();
        if (bodyBytes > BYTES_MAX - HEADER_BYTES) {
            throw new IOException("the checkpoint would have more than " + BYTES_MAX + " bytes");
        }
        var bytes = new byte[HEADER_BYTES + (int) bodyBytes];
        var out = CodedOutputStream.newInstance(bytes, HEADER_BYTES, (int) bodyBytes);
        body.writeTo(out);
        for (var reader : readers) {
            out.writeBytes(READERS, reader.bytes());
        }
        ByteBuffer.wrap(bytes).putInt(MAGIC).putInt(VERSION).putInt(crc(bytes));
        return bytes;
    }

    public static Checkpoint decode(CheckpointKey key, byte[] bytes) throws IOException {
        var in = ByteBuffer.wrap(bytes);
        if (bytes.length < HEADER_BYTES || in.getInt() != MAGIC || in.getInt() != VERSION) {
            throw new DamagedObjectException(key.text(), "it is no checkpoint of version " + VERSION);
        }
        if (in.getInt() != crc(bytes)) {
            throw new DamagedObjectException(key.text(), "its checksum is wrong");
        }
        try {
            var checkpoint = parse(key, in);
            checkpoint.validate();
            return checkpoint;
        } catch (InvalidProtocolBufferException e) {
            throw new DamagedObjectException(key.text(), "it is not valid protobuf: " + e.getMessage());
        }
    }

    /// Readers are unpacked much later, when a restore can no longer fall back to an earlier checkpoint.
    private void validate() throws IOException {
        for (var reader : readers) {
            for (var position : CheckpointReader.parseFrom(reader.bytes()).getPositionsList()) {
                requirePartition(position.getTopicId(), position.getPartition());
            }
        }
        var endLists = new ArrayList<>(
                List.of(body.getEnds().getLaggingList(), body.getEnds().getPendingList()));
        for (var period : body.getDelays().getDeparturesList()) {
            if (period.getFromCount() != body.getDelays().getStepsCount()) {
                throw new DamagedObjectException(key.text(), "its departures do not match its steps");
            }
            endLists.add(period.getAwaitedList());
        }
        for (var step : body.getDelays().getStepsList()) {
            for (var topic : step.getTopicsList()) {
                requirePartition(topic.getTopicId(), 0);
            }
        }
        for (var ends : endLists) {
            var seen = new HashSet<TopicPartition>();
            for (var end : ends) {
                if (!seen.add(requirePartition(end.getTopicId(), end.getPartition()))) {
                    throw new DamagedObjectException(key.text(), "it has two ends for one partition");
                }
            }
        }
    }

    private TopicPartition requirePartition(ByteString topicId, int number) throws DamagedObjectException {
        return Uuids.partition(topicId, number)
                .orElseThrow(() -> new DamagedObjectException(key.text(), "it names an invalid partition"));
    }

    private static Checkpoint parse(CheckpointKey key, ByteBuffer in) throws IOException {
        var fields = UnknownFieldSet.parseFrom(CodedInputStream.newInstance(in));
        return new Checkpoint(
                key,
                CheckpointRecord.parseFrom(
                        fields.toBuilder().clearField(READERS).build().toByteString()),
                fields.getField(READERS).getLengthDelimitedList().stream()
                        .map(PackedReader::new)
                        .toList());
    }

    /// Decodes the metadata anew at each call.
    public MetadataImage image() throws DamagedObjectException {
        try {
            return MetadataImage.of(SnapshotCodec.decode(body.getMetadata().toByteArray()));
        } catch (MalformedRecordException e) {
            throw new DamagedObjectException(key.text(), String.valueOf(e.getMessage()));
        }
    }

    /// Returns whether the next checkpoint is not yet overdue, so that its cluster may still run.
    public boolean isRecent(long nowMillis) {
        return nowMillis - key.millis() < 5 * body.getCheckpointIntervalMillis();
    }

    private static int crc(byte[] bytes) {
        var crc = new CRC32C();
        crc.update(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES);
        return (int) crc.getValue();
    }
}
