package io.weirlog.log;

import io.weirlog.common.Crc;
import io.weirlog.log.storage.SmallFiles;
import io.weirlog.log.storage.Storage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `synced-offset`: a lower bound of the log's durable end. Recovery uses it to distinguish a torn tail, which it
/// truncates, from damage to synced data, which it must not truncate (L2, L3).
///
/// The file is written after every sync, but is itself synced only on close and after a roll or a replay, because a
/// second fsync would double the cost. So it is exact after a process crash, and may lag after a power failure. After
/// shared syncs it may lag by 64 KiB in any case. It counts bytes in a [Journal] only after a checkpoint or a
/// replay.
///
/// Two slots are written in turn, so that a torn write leaves the other:
///
/// ```
/// byte 0            8           12       16
///      ┌────────────┬───────────┬────────┬─── the same again
///      │ offset i64 │ CRC32C of │version │
///      │            │ it, u32   │ 0, i32 │
///      └────────────┴───────────┴────────┴───
/// ```
///
/// The other slot may be far behind, so reading corrects a single wrong bit. Otherwise that bit would turn damage to
/// synced data into a torn tail. A torn slot that is corrected has its old offset or its new one, and both are true.
///
/// Not thread-safe.
final class SyncedOffsetFile implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(SyncedOffsetFile.class);
    private static final int SLOT_BYTES = 16;
    private static final int SLOTS = 2;

    private final Storage storage;
    private final Path file;
    private final ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES);
    private Storage.@Nullable Note out;
    private int nextSlot;
    private long written;

    SyncedOffsetFile(Storage storage, Path directory) {
        this.storage = storage;
        this.file = directory.resolve(LogFileNames.SYNCED_OFFSET);
    }

    /// Opens the file, and creates it if necessary.
    Storage.Note open() throws IOException {
        var target = out;
        if (target == null) {
            makeIfAbsent(storage, file);
            target = storage.openNote(file);
            out = target;
        }
        return target;
    }

    /// Creates a new log's file with offset 0. The caller syncs it together with other files.
    static void createUnsynced(Storage storage, Path directory) throws IOException {
        try (var target = storage.openForWrite(directory.resolve(LogFileNames.SYNCED_OFFSET))) {
            writeNothingSynced(target);
        }
    }

    /// Creates the file with offset 0 for a log without segments. The caller must sync the directory.
    static void create(Storage storage, Path directory) throws IOException {
        makeIfAbsent(storage, directory.resolve(LogFileNames.SYNCED_OFFSET));
    }

    /// Creates the file atomically with valid slots. A file without one therefore means damage, never a crash before
    /// the first sync.
    private static void makeIfAbsent(Storage storage, Path file) throws IOException {
        if (storage.exists(file)) {
            return;
        }
        var temporary = SmallFiles.temporary(file);
        try (var target = storage.openForWrite(temporary)) {
            writeNothingSynced(target);
            storage.syncSmall(temporary, target);
        }
        storage.rename(temporary, file);
    }

    private static void writeNothingSynced(Storage.WritableFile target) throws IOException {
        target.truncate(0);
        for (var i = 0; i < SLOTS; i++) {
            target.write((long) i * SLOT_BYTES, slot(ByteBuffer.allocate(SLOT_BYTES), 0));
        }
    }

    void write(long offset) throws IOException {
        open().write((long) nextSlot * SLOT_BYTES, slot(slot, offset));
        nextSlot = (nextSlot + 1) % SLOTS;
        written = offset;
    }

    /// Writes an offset that is beyond the last one written. A failure is only logged, because the old bound holds.
    void raiseTo(long offset) {
        try {
            if (offset > written) {
                write(offset);
            }
        } catch (IOException e) {
            LOG.warn("{} lags behind: {}", file, e.toString());
        }
    }

    private static ByteBuffer slot(ByteBuffer target, long offset) {
        return target.clear().putLong(offset).putInt(crcOf(offset)).putInt(0).flip();
    }

    /// Durably lowers the offset. The slots are synced one at a time, so that one is always valid. The old offset
    /// counts until the last slot is replaced.
    void lowerTo(long offset) throws IOException {
        for (var i = 0; i < SLOTS; i++) {
            write(offset);
            sync();
        }
    }

    /// Makes the last [#write] durable.
    void sync() throws IOException {
        if (out != null) {
            out.syncData();
        }
    }

    /// The largest offset in a valid slot.
    ///
    /// @throws LogOpenException if a newer program wrote all of them
    static Optional<Long> read(Storage storage, Path directory) throws IOException {
        var slots = validSlots(storage, directory);
        if (!slots.isEmpty() && slots.stream().noneMatch(slot -> slot.version() == 0)) {
            throw new LogOpenException(new LogOpenFailure.UnknownVersion(
                    directory.resolve(LogFileNames.SYNCED_OFFSET),
                    String.valueOf(slots.getLast().version())));
        }
        // No CRC covers the version. Beside a slot of version 0, a single set bit in it is a wrong one.
        return slots.stream()
                .filter(slot -> Integer.bitCount(slot.version()) <= 1)
                .map(Slot::offset)
                .max(Comparator.naturalOrder());
    }

    /// Whether a slot of any version has an offset above 0.
    static boolean isBeyondStart(Storage storage, Path directory) throws IOException {
        return validSlots(storage, directory).stream().anyMatch(slot -> slot.offset() > 0);
    }

    private record Slot(long offset, int version) {}

    private static List<Slot> validSlots(Storage storage, Path directory) throws IOException {
        var file = directory.resolve(LogFileNames.SYNCED_OFFSET);
        if (!storage.exists(file)) {
            return List.of();
        }
        try (var in = storage.openForRead(file)) {
            var bytes = ByteBuffer.allocate((int) Math.min(in.sizeBytes(), SLOTS * SLOT_BYTES));
            in.read(0, bytes);
            var slots = new ArrayList<Slot>();
            for (var at = 0; at + SLOT_BYTES <= bytes.limit(); at += SLOT_BYTES) {
                var crc = bytes.getInt(at + Long.BYTES);
                WrongBit.correct(bytes.slice(at, Long.BYTES), crc);
                var offset = bytes.getLong(at);
                if (offset >= 0 && Integer.bitCount(crc ^ crcOf(offset)) <= 1) {
                    slots.add(new Slot(offset, bytes.getInt(at + Long.BYTES + Integer.BYTES)));
                }
            }
            return slots;
        }
    }

    private static int crcOf(long offset) {
        return Crc.of(ByteBuffer.allocate(Long.BYTES).putLong(0, offset));
    }

    @Override
    public void close() throws IOException {
        if (out != null) {
            out.close();
            out = null;
        }
    }
}
