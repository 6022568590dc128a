package io.weirlog.log;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.log.storage.SmallFiles;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/// The directory of a log, for the simulator to read and damage. It does only damage that the next start must
/// notice (docs/internals/formats.md): a start does not read older segments.
public record StoredLog(FaultyStorage disk, Path directory) {

    /// Whether this is a segment, or a file that becomes one or was one.
    public static boolean holdsBatches(Path file) {
        var name = String.valueOf(file.getFileName());
        return name.contains(LogFileNames.LOG) || name.endsWith(".swap");
    }

    /// Whether this is a text file that has a copy, or that copy.
    public static boolean isText(Path file) {
        var name = LiveFileNames.plain(original(file).getFileName().toString());
        return !Character.isDigit(name.charAt(0))
                && !name.equals(Journal.FILE)
                && !name.equals(LogFileNames.SYNCED_OFFSET)
                && !name.equals(LogFileNames.CLOSED_SEGMENTS);
    }

    private static Path original(Path file) {
        return Path.of(file.toString().replace(SmallFiles.TEMPORARY, ""));
    }

    /// Whether a text file and its copy are both sound.
    public static boolean hasSoundCopy(FaultyStorage disk, Path either) throws IOException {
        var file = original(either);
        if (!disk.exists(file) || !disk.exists(SmallFiles.temporary(file))) {
            return false;
        }
        var content = disk.content(file);
        var crc = new CRC32C();
        crc.update(content);
        return new String(disk.content(SmallFiles.temporary(file)), ISO_8859_1)
                .equals(new String(content, ISO_8859_1) + "#crc32c="
                        + HexFormat.of().toHexDigits((int) crc.getValue()) + "\n");
    }

    /// Makes the copy of a text file durable, as the kernel does within seconds.
    public static void writeBackCopy(FaultyStorage disk, Path either) throws IOException {
        try (var copy = disk.openForWrite(SmallFiles.temporary(original(either)))) {
            copy.syncData();
        }
    }

    /// Whether this is a `synced-offset` of which one slot is damaged, or a journal with a wrong bit.
    public static boolean hasLostSlot(FaultyStorage disk, Path file) throws IOException {
        if (file.endsWith(Journal.FILE)) {
            var corrected = ByteBuffer.wrap(disk.content(file));
            for (var at = 0; at + JournalBlocks.BLOCK_BYTES <= corrected.limit(); at += JournalBlocks.BLOCK_BYTES) {
                var _ = JournalBlocks.decode(corrected.slice(at, JournalBlocks.BLOCK_BYTES));
            }
            return !corrected.equals(ByteBuffer.wrap(disk.content(file)));
        }
        if (!file.endsWith(LogFileNames.SYNCED_OFFSET)) {
            return false;
        }
        var slots = ByteBuffer.wrap(disk.content(file));
        while (slots.remaining() >= 2 * Long.BYTES) {
            var crc = new CRC32C();
            crc.update(slots.slice(slots.position(), Long.BYTES));
            slots.position(slots.position() + Long.BYTES);
            if (slots.getInt() != (int) crc.getValue() || slots.getInt() != 0) {
                return true;
            }
        }
        return false;
    }

    /// The segments that may have offsets in this range, ascending.
    public List<Path> segments(long from, long upTo) throws IOException {
        var names = disk.list(directory).stream()
                .filter(name -> name.endsWith(LogFileNames.LOG))
                .toList();
        return IntStream.range(0, names.size())
                .filter(i -> baseOf(names.get(i)) < upTo && (i == names.size() - 1 || baseOf(names.get(i + 1)) > from))
                .mapToObj(i -> directory.resolve(names.get(i)))
                .toList();
    }

    private static long baseOf(String segment) {
        return Long.parseLong(segment, 0, segment.indexOf('.'), 10);
    }

    /// The next start takes damage from this offset on for a torn write.
    public long recordedSyncedEnd() throws IOException {
        var marker = CleanShutdownMarker.read(disk, directory);
        return marker.isPresent() ? marker.get().offset() : syncedOffset();
    }

    /// Damages an offset index or a time index.
    ///
    /// @return what it did; empty if there was no such file
    public Optional<String> damageIndex(Random random) throws IOException {
        return damageAny(random.nextBoolean() ? LogFileNames.OFFSET_INDEX : LogFileNames.TIME_INDEX, random);
    }

    /// See [#damageIndex].
    ///
    /// @param needsCopy whether to spare a snapshot that has no sound copy
    public Optional<String> damageSnapshot(Random random, boolean needsCopy) throws IOException {
        var files = disk.files(directory).stream().filter(StoredLog::isSnapshot).toList();
        if (files.isEmpty()) {
            return Optional.empty();
        }
        var file = files.get(random.nextInt(files.size()));
        return needsCopy && !hasSoundTwin(disk, file) ? Optional.empty() : Optional.of(damage(file, random));
    }

    /// Whether this is a snapshot of producers, or its copy.
    public static boolean isSnapshot(Path file) {
        return file.toString().endsWith(LogFileNames.SNAPSHOT)
                || LiveFileNames.plain(file.getFileName().toString()).endsWith(LogFileNames.SNAPSHOT_COPY);
    }

    /// Whether a snapshot and its copy are equal.
    public static boolean hasSoundTwin(FaultyStorage disk, Path either) throws IOException {
        var name = LiveFileNames.plain(either.getFileName().toString());
        var file = either.resolveSibling(name.replace(LogFileNames.SNAPSHOT_COPY, LogFileNames.SNAPSHOT));
        var copy = LiveFileNames.find(
                disk, Path.of(file.toString().replace(LogFileNames.SNAPSHOT, LogFileNames.SNAPSHOT_COPY)));
        return disk.exists(file) && disk.exists(copy) && Arrays.equals(disk.content(file), disk.content(copy));
    }

    /// See [#damageIndex].
    public Optional<String> damageTransactionIndex(Random random) throws IOException {
        var bases = bases(LogFileNames.TRANSACTION_INDEX);
        if (bases.isEmpty()) {
            return Optional.empty();
        }
        long base = bases.get(random.nextInt(bases.size()));
        var file = file(base, LogFileNames.TRANSACTION_INDEX);
        var isScanned = CleanShutdownMarker.read(disk, directory).isEmpty() && base >= firstScanned();
        if (isScanned || hasChecksum(base)) {
            return Optional.of(damage(file, random));
        }
        // An impossible entry: its first two bytes are the version.
        return disk.sizeBytes(file) < Short.BYTES ? Optional.empty() : Optional.of(flip(file, Short.BYTES, random));
    }

    private boolean hasChecksum(long baseOffset) throws IOException {
        var file = LiveFileNames.find(disk, directory.resolve(LogFileNames.TRANSACTION_CHECKSUMS));
        return SmallFiles.readLines(disk, file).stream()
                .flatMap(List::stream)
                .anyMatch(line -> line.startsWith(baseOffset + " "));
    }

    /// Damages synced batches at the end of the log (L3).
    ///
    /// @return what it did; empty if the next start would check no synced batch
    public Optional<String> damageTail(Random random) throws IOException {
        var bases = bases(LogFileNames.LOG);
        if (bases.isEmpty()) {
            return Optional.empty();
        }
        if (CleanShutdownMarker.read(disk, directory).isPresent()) {
            var last = file(bases.getLast(), LogFileNames.LOG);
            var sizeBytes = disk.sizeBytes(last);
            return sizeBytes == 0 ? Optional.empty() : Optional.of(shorten(last, sizeBytes, random));
        }
        var file = file(firstScanned(), LogFileNames.LOG);
        var syncedBytes =
                prefix(file, firstScanned(), afterReplay().syncedOffset()).bytes();
        if (syncedBytes == 0) {
            return Optional.empty();
        }
        if (random.nextBoolean()) {
            // The checksum of a batch covers its last byte.
            return Optional.of(flipAt(file, syncedBytes - 1L, random));
        }
        var keptBytes = random.nextLong(syncedBytes);
        return journalHidesCut(file, keptBytes, syncedBytes) ? Optional.empty() : Optional.of(cut(file, keptBytes));
    }

    /// Whether the journal would restore a cut segment up to the noted synced offset, but not its later batches. The
    /// files are then those of an earlier power failure, so no start can notice the loss.
    private boolean journalHidesCut(Path file, long keptBytes, int syncedBytes) throws IOException {
        var trial = new StoredLog(disk.recoverAs(LossMode.ALL_KEPT, 0), directory);
        trial.cut(file, keptBytes);
        var restored = trial.afterReplay().disk.content(file);
        return Arrays.mismatch(restored, afterReplay().disk.content(file)) >= syncedBytes;
    }

    /// Cuts the log in a batch before `end`, and removes all later segments. Half of the time the log's own notes of
    /// its end go too.
    ///
    /// @return what it did; empty if the log has no record before `end`
    public Optional<String> shortenBefore(long end, Random random) throws IOException {
        var bases = bases(LogFileNames.LOG);
        var start = OffsetFile.LOG_START.read(disk, directory).orElse(0);
        var earlier = bases.stream().filter(base -> base < end).toList();
        if (start >= end || earlier.isEmpty()) {
            return Optional.empty();
        }
        long base = earlier.getLast();
        var file = file(base, LogFileNames.LOG);
        var done = shorten(file, prefix(file, base, end).bytes(), random);
        for (var later : bases.subList(earlier.size(), bases.size())) {
            for (var suffix : LogFileNames.SEGMENT_SUFFIXES) {
                disk.delete(file(later, suffix));
            }
        }
        if (random.nextBoolean()) {
            disk.delete(directory.resolve(LogFileNames.SYNCED_OFFSET));
            disk.delete(directory.resolve(LogFileNames.CLEAN_SHUTDOWN));
        }
        disk.syncDirectory(directory);
        return Optional.of(done);
    }

    /// A crash during the creation of a log may leave garbage in the file's version, which a start ignores ([NewLog]).
    private long syncedOffset() throws IOException {
        return SyncedOffsetFile.isBeyondStart(disk, directory)
                ? SyncedOffsetFile.read(disk, directory).orElse(0L)
                : 0;
    }

    /// Returns the log as the next start opens it, without changing this one.
    public StoredLog afterReplay() throws IOException {
        var folder = SmallFiles.directoryOf(directory);
        if (!disk.exists(folder.resolve(Journal.FILE))) {
            return this;
        }
        var copy = disk.recoverAs(LossMode.ALL_KEPT, 0);
        JournalReplay.run(copy, folder, false);
        return new StoredLog(copy, directory);
    }

    /// The base offset of the segment in which a start after a crash begins to scan.
    private long firstScanned() throws IOException {
        var synced = afterReplay().syncedOffset();
        var bases = bases(LogFileNames.LOG);
        return bases.stream()
                .filter(base -> base <= synced)
                .max(Long::compare)
                .orElse(bases.isEmpty() ? 0 : bases.getFirst());
    }

    /// Returns the end once `whole` has filled the hole that a replay leaves in a shortened segment. A journal
    /// restores no epochs, so an older copy ends where the first epoch that it lacks begins.
    public long endAfterRepairFrom(StoredLog whole) throws IOException {
        var latest = EpochFile.read(disk, directory).flatMap(EpochHistory::latest);
        return EpochFile.read(whole.disk, directory).orElse(EpochHistory.EMPTY).entries().stream()
                .filter(entry -> latest.filter(entry.epoch()::isAfter).isPresent())
                .mapToLong(entry -> entry.start().value())
                .reduce(filledEnd(whole), Math::min);
    }

    private long filledEnd(StoredLog whole) throws IOException {
        long base = bases(LogFileNames.LOG).stream().max(Long::compare).orElse(0L);
        var file = file(base, LogFileNames.LOG);
        if (!disk.exists(file) || !whole.disk.exists(file)) {
            return end();
        }
        var filled = Arrays.copyOf(whole.disk.content(file), Math.toIntExact(disk.sizeBytes(file)));
        return Math.max(
                end(), prefix(ByteBuffer.wrap(filled), base, Long.MAX_VALUE).end());
    }

    /// The offset after the whole batches of the last segment.
    public long end() throws IOException {
        long base = bases(LogFileNames.LOG).stream().max(Long::compare).orElse(0L);
        var file = file(base, LogFileNames.LOG);
        return disk.exists(file) ? prefix(file, base, Long.MAX_VALUE).end() : base;
    }

    private record Prefix(int bytes, long end) {}

    /// The batches of a segment before an offset, or before a torn end.
    private Prefix prefix(Path file, long baseOffset, long offset) throws IOException {
        return prefix(ByteBuffer.wrap(disk.content(file)), baseOffset, offset);
    }

    private static Prefix prefix(ByteBuffer bytes, long baseOffset, long offset) {
        var position = 0;
        var next = baseOffset;
        while (next < offset && bytes.limit() - position >= BatchFormat.HEADER_BYTES) {
            var batch = RecordBatch.at(bytes, position);
            if (batch.sizeBytes() < BatchFormat.HEADER_BYTES || batch.sizeBytes() > bytes.limit() - position) {
                break;
            }
            next = batch.nextOffset();
            position += batch.sizeBytes();
        }
        return new Prefix(position, next);
    }

    private Optional<String> damageAny(String suffix, Random random) throws IOException {
        var bases = bases(suffix);
        return bases.isEmpty()
                ? Optional.empty()
                : Optional.of(damage(file(bases.get(random.nextInt(bases.size())), suffix), random));
    }

    private String damage(Path file, Random random) throws IOException {
        var sizeBytes = disk.sizeBytes(file);
        if (sizeBytes == 0 || random.nextInt(3) == 0) {
            return lose(file);
        }
        return random.nextBoolean() ? flip(file, sizeBytes, random) : shorten(file, sizeBytes, random);
    }

    private String lose(Path file) throws IOException {
        disk.delete(file);
        disk.syncDirectory(directory);
        return file + " is lost";
    }

    /// Cuts the file at one of its first `bytes`.
    private String shorten(Path file, long bytes, Random random) throws IOException {
        return cut(file, random.nextLong(Math.max(1, bytes)));
    }

    private String cut(Path file, long keptBytes) throws IOException {
        try (var out = disk.openForWrite(file)) {
            out.truncate(keptBytes);
            out.syncData();
        }
        return file + " is cut to " + keptBytes + " bytes";
    }

    /// Flips a bit in one of the first `bytes`.
    private String flip(Path file, long bytes, Random random) throws IOException {
        return flipAt(file, random.nextLong(bytes), random);
    }

    private String flipAt(Path file, long position, Random random) throws IOException {
        disk.flipBit(file, position * Byte.SIZE + random.nextInt(Byte.SIZE));
        return file + " has a wrong bit in byte " + position;
    }

    private Path file(long baseOffset, String suffix) {
        return LogFileNames.segmentFile(directory, baseOffset, suffix);
    }

    /// Ascending.
    private List<Long> bases(String suffix) throws IOException {
        return disk.list(directory).stream()
                .flatMap(name -> LogFileNames.baseOffset(name, suffix).stream().boxed())
                .toList();
    }
}
