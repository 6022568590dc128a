package io.weirlog.log;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.storage.SmallFiles;
import io.weirlog.log.storage.Storage;
import io.weirlog.record.BatchFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Creates the files of a new log. It uses only two syncs, because a thousand logs may be created at once:
///
/// ```
/// partition.metadata under a temporary name, the first segment, the notes   nothing of it durable
/// sync of all that, and of the directory's name
/// rename of partition.metadata, sync of the directory                       a log
/// ```
///
/// A directory that has no `partition.metadata` and never held a record is left over from a crash during these steps.
/// The log is then created again, whatever its other files contain.
final class NewLog {
    /// Every version deletes a file of this name as a left-over.
    private static final String UNFINISHED_METADATA = LogFileNames.METADATA + LogFileNames.DELETED;

    private static final Set<String> MADE =
            Set.of(LogFileNames.EPOCHS, LogFileNames.SYNCED_OFFSET, LogFileNames.DROPPED_DELETES);

    private final LogContext context;
    private final Storage storage;

    NewLog(LogContext context) {
        this.context = context;
        this.storage = context.storage();
    }

    /// Whether the directory holds no log, or only one whose creation was interrupted.
    ///
    /// @param names the files in the directory
    boolean isToBeMade(List<String> names) throws IOException {
        if (names.contains(LogFileNames.METADATA)) {
            return false; // The loop would find it too, but only after it has read the first segment.
        }
        for (var name : names) {
            if ((LogFileNames.isOurs(name) && !isOfUnfinished(name))
                    || LogFileNames.swapRange(name).isPresent()) {
                return false;
            }
        }
        return !SyncedOffsetFile.isBeyondStart(storage, context.directory());
    }

    private boolean isOfUnfinished(String name) throws IOException {
        if (LogFileNames.baseOffset(name, LogFileNames.LOG).isPresent()) {
            return isOfFirstSegment(name) && hasNoBatch(context.file(name));
        }
        return MADE.contains(LiveFileNames.plain(name)) || isOfFirstSegment(name);
    }

    /// A file that was preallocated has zeros, and no batch has a length of zero.
    private boolean hasNoBatch(Path file) throws IOException {
        try (var in = storage.openForRead(file)) {
            if (in.sizeBytes() < BatchFormat.HEADER_BYTES) {
                return true;
            }
            var header = ByteBuffer.allocate(BatchFormat.HEADER_BYTES);
            in.read(0, header);
            return header.equals(ByteBuffer.allocate(BatchFormat.HEADER_BYTES).position(BatchFormat.HEADER_BYTES));
        }
    }

    private static boolean isOfFirstSegment(String name) {
        for (var suffix : LogFileNames.SEGMENT_SUFFIXES) {
            var base = LogFileNames.baseOffset(name, suffix);
            if (base.isPresent() && base.getAsLong() == 0) {
                return true;
            }
        }
        return false;
    }

    /// Creates the log durably, replacing the files of an interrupted attempt.
    ///
    /// @param names the files in the directory
    /// @param firstEpoch the epoch of the log's first leader, if it is known (R4)
    LogView make(List<String> names, Optional<LeaderEpoch> firstEpoch) throws IOException {
        for (var name : names) {
            if (LogFileNames.isOurs(name) || LogFileNames.isCopy(name, names)) {
                storage.delete(context.directory().resolve(name));
            }
        }
        var directory = context.directory();
        var files = new ArrayList<String>();
        var metadata = PartitionMetadataFile.content(context.identity().id().topicId());
        write(LogFileNames.METADATA, UNFINISHED_METADATA, metadata, files);
        var epochs = EpochHistory.EMPTY;
        if (firstEpoch.isPresent()) {
            epochs = epochs.begin(firstEpoch.get(), Offset.ZERO);
            write(LogFileNames.EPOCHS, LogFileNames.EPOCHS, EpochFile.content(epochs), files);
        }
        if (context.config().wasCompacted()) {
            // Without this file the log would seem to come from a version that did not track dropped deletes.
            write(LogFileNames.DROPPED_DELETES, LogFileNames.DROPPED_DELETES, OffsetFile.content(0), files);
        }
        // Created now, so that the first sync, perhaps shared with a thousand new logs, need not wait for it.
        SyncedOffsetFile.createUnsynced(storage, directory);
        files.add(LogFileNames.SYNCED_OFFSET);
        var view = LogView.of(new Segment[] {Segment.createFirst(context)}, 0, 0, epochs);
        try {
            storage.syncNew(directory, files);
            storage.rename(context.file(UNFINISHED_METADATA), context.file(LogFileNames.METADATA));
            storage.syncDirectory(directory);
            return view;
        } catch (IOException e) {
            view.active().release();
            throw e;
        }
    }

    /// Writes a text file as `firstName` and its checksummed copy for `name`. Adds the file to `files`, to be synced.
    private void write(String name, String firstName, String content, List<String> files) throws IOException {
        SmallFiles.writeUnsynced(storage, context.file(firstName), content);
        SmallFiles.copyUnsynced(storage, context.file(name), content);
        files.add(firstName);
    }
}
