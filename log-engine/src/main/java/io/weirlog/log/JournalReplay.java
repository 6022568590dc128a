package io.weirlog.log;

import static io.weirlog.log.JournalBlocks.BLOCK_BYTES;

import io.weirlog.log.JournalBlocks.Entry;
import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies the bytes of a [Journal] back into their segments, before any log of the folder is opened.
///
/// An entry with a valid key never becomes stale, so the order does not matter and a replay may be repeated. The
/// entries also raise each log's `synced-offset`. Recovery then reports the hole of a lost block as damage (L3).
public final class JournalReplay {
    private static final Logger LOG = LoggerFactory.getLogger(JournalReplay.class);

    private JournalReplay() {}

    /// Replays and deletes the folder's journal, if there is one. After a failure no log of the folder may be opened.
    ///
    /// @param shared whether one sync of the whole file system may serve many logs
    public static void run(Storage storage, Path folder, boolean shared) throws IOException {
        var file = folder.resolve(Journal.FILE);
        var size = sizeOf(storage, file);
        JournalMarker.requireWholeJournal(storage, folder, size.orElse(0));
        if (size.isEmpty()) {
            return;
        }
        var logs = read(storage, file);
        var sharing = shared && logs.size() >= Journal.SHARING_LOGS_MIN;
        try (var whole = sharing ? storage.fileSystemSync(folder).orElse(null) : null) {
            var syncedOffsets = new TreeMap<Path, Long>();
            for (var log : logs.entrySet()) {
                var directory = folder.resolve(log.getKey());
                syncedOffsets.put(directory, restore(storage, directory, log.getValue(), whole == null));
            }
            if (whole != null) {
                whole.sync();
            }
            for (var synced : syncedOffsets.entrySet()) {
                raiseSyncedOffset(storage, synced.getKey(), synced.getValue(), whole == null);
            }
            if (whole != null) {
                whole.sync();
            }
        }
        JournalMarker.delete(storage, folder);
        storage.delete(file);
        storage.syncDirectory(folder);
        LOG.info("{}: replayed the entries of {} logs", file, logs.size());
    }

    /// Avoids [Storage#exists], which hides I/O errors. The logs would then open without their newest records.
    private static OptionalLong sizeOf(Storage storage, Path file) throws IOException {
        try {
            return OptionalLong.of(storage.sizeBytes(file));
        } catch (NoSuchFileException e) {
            return OptionalLong.empty();
        }
    }

    private static Map<String, List<Entry>> read(Storage storage, Path file) throws IOException {
        var logs = new TreeMap<String, List<Entry>>();
        var invalid = 0;
        try (var in = storage.openForRead(file)) {
            for (long at = 0, size = in.sizeBytes(); at + BLOCK_BYTES <= size; at += BLOCK_BYTES) {
                var block = ByteBuffer.allocate(BLOCK_BYTES);
                in.read(at, block);
                var entries = JournalBlocks.decode(block.flip());
                invalid += entries.isEmpty() ? 1 : 0;
                for (var entry : entries.orElse(List.of())) {
                    logs.computeIfAbsent(entry.log(), _ -> new ArrayList<>()).add(entry);
                }
            }
        }
        if (invalid > 0) {
            LOG.warn("{}: skipping {} torn or damaged blocks", file, invalid);
        }
        return logs;
    }

    /// Writes even bytes that the segment seems to have: after a failed sync they may be in the page cache only.
    ///
    /// @return the highest synced offset of the valid entries
    private static long restore(Storage storage, Path directory, List<Entry> entries, boolean syncs)
            throws IOException {
        var names = namesIn(storage, directory);
        var valid = entries.stream()
                .filter(entry -> names.contains(JournalMember.keyFile(entry.key())))
                .toList();
        var segments = valid.stream().collect(Collectors.groupingBy(Entry::segment, TreeMap::new, Collectors.toList()));
        for (var segment : segments.entrySet()) {
            var file = LogFileNames.segmentFile(directory, segment.getKey(), LogFileNames.LOG);
            if (!names.contains(String.valueOf(file.getFileName()))) {
                continue; // Retention has deleted the segment.
            }
            var sizeBytes = storage.sizeBytes(file);
            if (segment.getValue().stream().anyMatch(entry -> entry.position() > sizeBytes)) {
                dropPointsAfter(storage, directory, segment.getKey(), sizeBytes);
            }
            try (var out = storage.openForWrite(file)) {
                for (var entry : segment.getValue()) {
                    out.write(entry.position(), entry.bytes());
                }
                if (syncs) {
                    out.syncData();
                }
            }
        }
        return valid.stream().mapToLong(Entry::syncedOffset).max().orElse(0);
    }

    /// A write beyond the end of a shortened segment leaves a hole, which a recovery point would hide from the scan.
    private static void dropPointsAfter(Storage storage, Path directory, long baseOffset, long sizeBytes) {
        try {
            new RecoveryPoints(storage, directory).keepWithin(baseOffset, sizeBytes);
        } catch (IOException e) {
            // A bad file must fail only its own log. The scrubber finds the hole then.
            LOG.warn("{}: cannot remove recovery points: {}", directory, e.toString());
        }
    }

    private static Set<String> namesIn(Storage storage, Path directory) throws IOException {
        try {
            return Set.copyOf(storage.list(directory));
        } catch (NoSuchFileException | NotDirectoryException e) {
            return Set.of();
        }
    }

    /// The offset must outlast the journal. Otherwise a second power failure makes damage look like a torn write.
    private static void raiseSyncedOffset(Storage storage, Path directory, long offset, boolean syncs) {
        try (var file = new SyncedOffsetFile(storage, directory)) {
            long noted = offset > 0 ? SyncedOffsetFile.read(storage, directory).orElse(0L) : 0;
            if (offset > noted) {
                new RecoveryPoints(storage, directory).keepUpTo(noted);
                file.write(offset);
            }
            // A process that was killed may have written the offset, or created a lost file, without a sync.
            if (offset > 0 && syncs) {
                file.open().syncData();
                storage.syncDirectory(directory);
            }
        } catch (IOException e) {
            // The records are safe, and a bad file must fail only its own log.
            LOG.warn("{}: cannot raise the synced offset: {}", directory, e.toString());
        }
    }
}
