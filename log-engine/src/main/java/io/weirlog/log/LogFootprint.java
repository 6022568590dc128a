package io.weirlog.log;

import io.weirlog.common.TopicDefaults;
import io.weirlog.log.storage.DiskFull;
import io.weirlog.log.storage.SystemLimitException;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The heap, the open files and the disk space that a log takes, and what it can give back to a full node; see
/// [LogRoom]. Owner thread only, unless a method says otherwise.
public final class LogFootprint {
    /// Begins the name of each limit that keeps a new producer out.
    public static final String PRODUCERS_LIMIT = "producers ";

    private static final Logger LOG = LoggerFactory.getLogger(LogFootprint.class);
    private static final int SYNC_BYTES_MAX = 1 << 20;
    /// Even an empty log has files, and the quota on partitions bounds those.
    private static final int UNCOUNTED_BYTES = 64 << 10;

    private final LogContext context;
    private final LogState state;
    private final LogSyncer syncer;
    private final LogProducers producers;
    private boolean hasKeptFile;
    /// A measurement visits every file, so only logs with a quota take it.
    private volatile boolean isSizeWanted;

    private volatile long otherFileBytes;

    LogFootprint(LogContext context, LogState state, LogSyncer syncer, LogProducers producers) {
        this.context = context;
        this.state = state;
        this.syncer = syncer;
        this.producers = producers;
    }

    /// Estimates the heap of the log's producers. Any thread may call it.
    public long producerBytes() {
        return producers.charge().activeBytes() + producers.charge().idleBytes();
    }

    /// Returns the bytes of the log's batches, and those of the other files in its folder at the last pass of
    /// retention. Any thread may call it.
    public long storedBytes() {
        isSizeWanted = true;
        return state.view().sizeBytes() + Math.max(0, otherFileBytes - UNCOUNTED_BYTES);
    }

    void measureFolder() {
        if (!isSizeWanted) {
            return;
        }
        isSizeWanted = false;
        try {
            long bytes = 0;
            for (var name : context.storage().list(context.directory())) {
                bytes += countedBytes(name);
            }
            otherFileBytes = bytes;
        } catch (IOException e) {
            LOG.debug("{} keeps its last measured size", context.directory(), e);
        }
    }

    /// The files of a running compaction and of deleted segments go soon, unless the topic delays their deletion.
    private long countedBytes(String name) throws IOException {
        var isPassing = name.endsWith(LogFileNames.DELETED)
                ? context.config().fileDeleteDelayMillis() <= TopicDefaults.FILE_DELETE_DELAY_MS
                : name.endsWith(LogFileNames.CLEANED) || name.endsWith(LogFileNames.SWAP);
        try {
            return name.endsWith(LogFileNames.LOG) || (isPassing && !LogFileNames.isOurs(name))
                    ? 0
                    : context.storage().sizeBytes(context.directory().resolve(name));
        } catch (NoSuchFileException e) {
            return 0; // Another thread has just deleted it.
        }
    }

    /// Whether the log keeps a file open for writes. Any thread may call it.
    public boolean holdsFile() {
        return state.view().active().hasWriter();
    }

    /// Returns the way to read the records of this log's batches. Any thread may call it.
    public LeasedUnpacking unpacking() {
        return context.unpacking();
    }

    /// Whether reads have left files of completed segments open. Any thread may call it.
    public boolean holdsReaders() {
        return context.hasReaders();
    }

    /// Closes those files, except for the ones that are being read.
    public void closeReaders() {
        var view = state.view();
        for (var i = 0; i < view.segmentCount() && !state.isClosed(); i++) {
            view.segment(i).closeIdleReaders();
        }
    }

    /// Returns the limit that makes a leader refuse this batch, because its producer is new or was idle. A marker is
    /// never refused, and neither is a batch for an internal topic.
    public Optional<String> limitFor(ByteBuffer batch, ProducerAdmission admission) {
        var header = RecordBatch.of(batch);
        return admission.activates(header)
                        && !LogRoom.isInternal(context.identity().topic())
                ? producers.limit(header, admission).map(limit -> PRODUCERS_LIMIT + "(" + limit + ")")
                : Optional.empty();
    }

    /// Forgets as many idle producers as the node has no room for.
    public void forgetIdle() throws IOException {
        state.checkWritable();
        producers.forgetCached();
        storeForgotten();
    }

    /// Whether this holder has the most of the log's active producers.
    public boolean isFilledBy(String holder) {
        return producers.largestHolder().equals(Optional.of(holder));
    }

    /// Gives back a quarter of the active producers' heap, at the cost of the users who have the most. Open
    /// transactions stay.
    ///
    /// @param onlyReplayed whether to spare the producers that have appended since the log was opened
    public void forgetOldest(boolean onlyReplayed) throws IOException {
        state.checkWritable();
        producers.forgetOldest(producers.charge().activeBytes() / 4, onlyReplayed);
        storeForgotten();
    }

    /// Without the snapshot a start loads more producers, but still only as many as fit.
    void storeForgotten() throws IOException {
        try {
            producers.storeForgotten(state.view());
        } catch (IOException e) {
            if (!DiskFull.isCauseOf(e) && !SystemLimitException.isCauseOf(e)) {
                throw state.poison(e);
            }
            LOG.debug("{} goes without a snapshot of its remaining producers", context.directory(), e);
        }
    }

    /// Closes the file that the log keeps open, if the log is synced. The next append opens it again. A log that is
    /// written all the time is never found synced, so a repeated call syncs a short rest itself.
    public void closeFile() throws IOException {
        state.checkWritable();
        try {
            syncer.closeWriterIfSynced(hasKeptFile && holdsFile() ? SYNC_BYTES_MAX : 0);
            hasKeptFile = holdsFile();
        } catch (IOException e) {
            throw state.failed(e);
        }
    }
}
