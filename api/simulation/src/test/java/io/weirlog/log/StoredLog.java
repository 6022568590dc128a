package io.weirlog.log;

import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.storage.SmallFiles;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/// The directory of a closed log, for the simulator to damage. It does only damage that the next start must
/// notice (docs/internals/formats.md): a start does not read older segments.
public record StoredLog(FaultyStorage disk, Path directory, Random random) {
    /// Damages an offset index or a time index.
    ///
    /// @return what it did; empty if there was no such file
    public Optional<String> damageIndex() throws IOException {
        return damageAny(random.nextBoolean() ? LogFileNames.OFFSET_INDEX : LogFileNames.TIME_INDEX);
    }

    /// See [#damageIndex].
    public Optional<String> damageSnapshot() throws IOException {
        return damageAny(LogFileNames.SNAPSHOT);
    }

    /// See [#damageIndex].
    public Optional<String> damageTransactionIndex() throws IOException {
        var bases = bases(LogFileNames.TRANSACTION_INDEX);
        if (bases.isEmpty()) {
            return Optional.empty();
        }
        long base = bases.get(random.nextInt(bases.size()));
        var file = file(base, LogFileNames.TRANSACTION_INDEX);
        var isScanned = CleanShutdownMarker.read(disk, directory).isEmpty() && base >= firstScanned();
        if (isScanned || hasChecksum(base)) {
            return Optional.of(damage(file));
        }
        // An impossible entry: its first two bytes are the version.
        return disk.sizeBytes(file) < Short.BYTES ? Optional.empty() : Optional.of(flip(file, Short.BYTES));
    }

    private boolean hasChecksum(long baseOffset) throws IOException {
        return SmallFiles.readLines(disk, directory.resolve(LogFileNames.TRANSACTION_CHECKSUMS)).stream()
                .flatMap(List::stream)
                .anyMatch(line -> line.startsWith(baseOffset + " "));
    }

    /// Damages synced batches at the end of the log (L3).
    ///
    /// @return what it did; empty if the next start would check no synced batch
    public Optional<String> damageTail() throws IOException {
        var bases = bases(LogFileNames.LOG);
        if (bases.isEmpty()) {
            return Optional.empty();
        }
        if (CleanShutdownMarker.read(disk, directory).isPresent()) {
            var last = file(bases.getLast(), LogFileNames.LOG);
            var sizeBytes = disk.sizeBytes(last);
            return sizeBytes == 0 ? Optional.empty() : Optional.of(shorten(last, sizeBytes));
        }
        var file = file(firstScanned(), LogFileNames.LOG);
        var syncedBytes = bytesBefore(file, firstScanned(), syncedOffset());
        if (syncedBytes == 0) {
            return Optional.empty();
        }
        // The checksum of a batch covers its last byte.
        return Optional.of(random.nextBoolean() ? flipAt(file, syncedBytes - 1L) : shorten(file, syncedBytes));
    }

    /// Cuts the log in a batch before `end`, and removes all later segments. Half of the time the log's own notes of
    /// its end go too.
    ///
    /// @return what it did; empty if the log has no record before `end`
    public Optional<String> shortenBefore(long end) throws IOException {
        var bases = bases(LogFileNames.LOG);
        var start = OffsetFile.LOG_START.read(disk, directory).orElse(0);
        var earlier = bases.stream().filter(base -> base < end).toList();
        if (start >= end || earlier.isEmpty()) {
            return Optional.empty();
        }
        long base = earlier.getLast();
        var file = file(base, LogFileNames.LOG);
        var done = shorten(file, bytesBefore(file, base, end));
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

    private long syncedOffset() throws IOException {
        return SyncedOffsetFile.read(disk, directory).orElse(0L);
    }

    /// The base offset of the segment in which a start after a crash begins to scan.
    private long firstScanned() throws IOException {
        var synced = syncedOffset();
        var bases = bases(LogFileNames.LOG);
        return bases.stream()
                .filter(base -> base <= synced)
                .max(Long::compare)
                .orElse(bases.isEmpty() ? 0 : bases.getFirst());
    }

    /// How many bytes of a segment hold the batches before an offset.
    private int bytesBefore(Path file, long baseOffset, long offset) throws IOException {
        var bytes = ByteBuffer.wrap(disk.content(file));
        var position = 0;
        for (var next = baseOffset; next < offset && position < bytes.limit(); ) {
            var batch = RecordBatch.at(bytes, position);
            next = batch.nextOffset();
            position += batch.sizeBytes();
        }
        return position;
    }

    private Optional<String> damageAny(String suffix) throws IOException {
        var bases = bases(suffix);
        return bases.isEmpty()
                ? Optional.empty()
                : Optional.of(damage(file(bases.get(random.nextInt(bases.size())), suffix)));
    }

    private String damage(Path file) throws IOException {
        var sizeBytes = disk.sizeBytes(file);
        if (sizeBytes == 0 || random.nextInt(3) == 0) {
            return lose(file);
        }
        return random.nextBoolean() ? flip(file, sizeBytes) : shorten(file, sizeBytes);
    }

    private String lose(Path file) throws IOException {
        disk.delete(file);
        disk.syncDirectory(directory);
        return file + " is lost";
    }

    /// Cuts the file at one of its first `bytes`.
    private String shorten(Path file, long bytes) throws IOException {
        var kept = random.nextLong(Math.max(1, bytes));
        try (var out = disk.openForWrite(file)) {
            out.truncate(kept);
            out.syncData();
        }
        return file + " is cut to " + kept + " bytes";
    }

    /// Flips a bit in one of the first `bytes`.
    private String flip(Path file, long bytes) throws IOException {
        return flipAt(file, random.nextLong(bytes));
    }

    private String flipAt(Path file, long position) throws IOException {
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
