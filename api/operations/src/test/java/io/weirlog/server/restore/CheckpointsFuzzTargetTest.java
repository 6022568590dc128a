package io.weirlog.server.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.weirlog.common.Crc;
import io.weirlog.fixture.FuzzTarget;
import io.weirlog.fixture.KeptFiles;
import io.weirlog.log.LogOpenException;
import io.weirlog.log.archive.DamagedObjectException;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.storage.SmallFiles;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.replication.directory.HighWatermarkCheckpoint;
import io.weirlog.server.backup.Checkpoint;
import io.weirlog.server.backup.CheckpointKey;
import io.weirlog.server.backup.SettledPositions;
import io.weirlog.storage.v1.CheckpointEnd;
import io.weirlog.storage.v1.CheckpointRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// An input is the body of an archive's checkpoint, the body of the metadata snapshot in one, or a data directory's
/// checkpoint of high watermarks without its last line.
class CheckpointsFuzzTargetTest extends FuzzTarget {
    private static final int CHECKPOINT = 0;
    private static final int METADATA = 1;
    private static final int WATERMARKS = 2;
    private static final int CHECKPOINT_BODY_AT = 12;
    private static final int SNAPSHOT_CRC_AT = 12;
    private static final int SNAPSHOT_BODY_AT = 24;
    private static final CheckpointKey KEY = CheckpointKey.of("shop.1", 7, 1_000, 255);

    @Override
    protected List<byte[]> seeds() throws IOException {
        var seeds = new ArrayList<byte[]>();
        var end = CheckpointEnd.newBuilder()
                .setTopicId(ByteString.copyFrom(new byte[16]))
                .setOffset(5);
        for (var bytes : KeptFiles.matching(".*/checkpoints/.+")) {
            var body = CheckpointRecord.parseFrom(ByteBuffer.wrap(bytes).position(CHECKPOINT_BODY_AT)).toBuilder();
            seeds.add(choosing(
                    METADATA, body.getMetadata().substring(SNAPSHOT_BODY_AT).toByteArray()));
            body.getEndsBuilder()
                    .addLagging(end.setPartition(1))
                    .addLagging(end.setPartition(2))
                    .addPending(end);
            seeds.add(choosing(CHECKPOINT, body.clearMetadata().build().toByteArray()));
        }
        for (var bytes : KeptFiles.matching(".*/" + HighWatermarkCheckpoint.FILE)) {
            seeds.add(choosing(WATERMARKS, Arrays.copyOf(bytes, new String(bytes, UTF_8).indexOf("crc32c="))));
        }
        return seeds;
    }

    /// A restore skips a checkpoint only after a [DamagedObjectException], so any other [IOException] is a finding.
    @Override
    protected boolean accepts(byte[] input) throws IOException {
        try {
            switch (choice(input, 3)) {
                case CHECKPOINT -> readCheckpoint(content(input));
                case METADATA -> readMetadata(content(input));
                default -> {
                    return hasWatermarks(content(input));
                }
            }
            return true;
        } catch (DamagedObjectException | LogOpenException refused) {
            return false;
        }
    }

    private static void readCheckpoint(byte[] body) throws IOException {
        var file = ByteBuffer.allocate(CHECKPOINT_BODY_AT + body.length);
        file.put("WLCP".getBytes(UTF_8))
                .putInt(1)
                .putInt(Crc.of(body, 0, body.length))
                .put(body);
        var checkpoint = Checkpoint.decode(KEY, file.array());
        var lagging = checkpoint.body().getEnds().getLaggingList();
        var _ = SettledPositions.next(Optional.of(checkpoint), checkpoint.readers(), lagging, MetadataImage.EMPTY, 0);
        checkpoint
                .namingKept(List.of(CheckpointKey.of("shop.1", 6, 500, 1)), 60_000)
                .encode();
    }

    private static void readMetadata(byte[] body) throws DamagedObjectException {
        var file = ByteBuffer.allocate(SNAPSHOT_BODY_AT + body.length);
        file.put("WLMETA\0\n".getBytes(UTF_8))
                .putInt(1)
                .putInt(0)
                .putLong(body.length)
                .put(body);
        file.putInt(SNAPSHOT_CRC_AT, Crc.of(file.array(), SNAPSHOT_CRC_AT + Integer.BYTES, file.capacity()));
        var record = CheckpointRecord.newBuilder().setMetadata(ByteString.copyFrom(file.array()));
        SnapshotCodec.encode(
                new Checkpoint(KEY, record.build(), List.of()).image().state());
    }

    private static boolean hasWatermarks(byte[] lines) throws IOException {
        var disk = FaultyStorage.ofOneThread(0);
        var folder = Path.of("/");
        SmallFiles.writeUnsynced(
                disk,
                folder.resolve(HighWatermarkCheckpoint.FILE),
                new String(lines, UTF_8) + "crc32c=" + Crc.hex(lines) + "\n");
        return !HighWatermarkCheckpoint.read(disk, folder).isEmpty();
    }
}
