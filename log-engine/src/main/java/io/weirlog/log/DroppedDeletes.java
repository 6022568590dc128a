package io.weirlog.log;

import io.weirlog.common.Offset;
import io.weirlog.log.storage.SmallFiles;
import java.io.IOException;

/// The offset up to which compaction has dropped tombstones and transaction markers, from this log or from the log that
/// it was copied from.
///
/// A replica that ends before this offset may still hold the deleted records and would never learn of their deletion,
/// so it must copy the log from the start. The offset is therefore durable before any such delete is dropped.
///
/// The file is `dropped-deletes` ([OffsetFile]). Older versions delete it under its legacy name when they open the
/// log. That is intended: they drop deletes without recording it, so the file would become stale. Without the file, any
/// committed delete may be missing.
public final class DroppedDeletes {
    private final LogContext context;
    private final LogState state;
    /// Written by the owner only.
    private volatile long end;

    private boolean noted;

    /// @param compactedEnd how far the log was compacted; the fallback if there is no file
    DroppedDeletes(LogContext context, LogState state, long compactedEnd) throws IOException {
        this.context = context;
        this.state = state;
        var found = OffsetFile.DROPPED_DELETES.read(context.storage(), context.directory());
        this.noted = found.isPresent();
        this.end = found.orElse(compactedEnd);
    }

    /// Returns the offset after the last dropped delete.
    public Offset end() {
        return new Offset(end);
    }

    /// Whether the offset is stored in its file. It is not if an older version compacted or copied the log.
    public boolean isNoted() {
        return noted;
    }

    /// Durably records that deletes before the offset are missing. Owner thread only.
    ///
    /// @param offset at most the end that all in-sync replicas have reached
    public void noteUpTo(Offset offset) throws IOException {
        if (noted && offset.value() <= end) {
            return;
        }
        write(Math.max(end, offset.value()));
    }

    /// Resets the offset of an empty log, which holds no record that a delete could apply to. Owner thread only.
    void forgetIfEmpty() throws IOException {
        var view = state.view();
        if (end > 0 && view.logStartOffset() == view.logEndOffset()) {
            write(0);
        }
    }

    private void write(long offset) throws IOException {
        state.checkWritable();
        try {
            SmallFiles.replace(
                    context.storage(), context.file(LogFileNames.DROPPED_DELETES), OffsetFile.content(offset));
        } catch (IOException e) {
            throw state.failed(e);
        }
        end = offset;
        noted = true;
    }
}
