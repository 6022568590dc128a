package io.weirlog.log;

import io.weirlog.common.Offset;
import java.io.IOException;

/// Up to where compaction has dropped tombstones and the markers of transactions: from this log, or from the one
/// that it was copied from.
///
/// A replica that ends before that may still have what these had deleted, and nothing in the log would tell it: it
/// has to copy the log from its start. So this is durable before the first of them goes.
///
/// Its file is `cleaner-offset.deleted` ([OffsetFile]). Older programs delete a file of that name as they open the log:
/// what they drop they do not note, and an old note would be believed. Where there is none, anything may be missing
/// that was committed.
public final class DroppedDeletes {
    private final LogContext context;
    private final LogState state;
    /// Written by the owner only.
    private volatile long end;

    private boolean noted;

    /// @param compactedEnd up to where the log was compacted: by a program that did not note this, perhaps
    DroppedDeletes(LogContext context, LogState state, long compactedEnd) throws IOException {
        this.context = context;
        this.state = state;
        var found = OffsetFile.DROPPED_DELETES.read(context.storage(), context.directory());
        this.noted = found.isPresent();
        this.end = found.orElse(compactedEnd);
        forgetIfEmpty();
    }

    /// One past the last that was dropped.
    public Offset end() {
        return new Offset(end);
    }

    /// Whether the log's directory says so. Where an older program has compacted or copied the log it does not.
    public boolean isNoted() {
        return noted;
    }

    /// Says that deletes up to an offset are missing, for good. By the owner.
    ///
    /// @param offset not after what all replicas have that are in sync
    public void noteUpTo(Offset offset) throws IOException {
        if (noted && offset.value() <= end) {
            return;
        }
        write(Math.max(end, offset.value()));
    }

    /// In an empty log nothing is left that could have been deleted. By the owner.
    void forgetIfEmpty() throws IOException {
        var view = state.view();
        if (end > 0 && view.logStartOffset() == view.logEndOffset()) {
            write(0);
        }
    }

    private void write(long offset) throws IOException {
        state.checkWritable();
        try {
            OffsetFile.DROPPED_DELETES.write(context.storage(), context.directory(), offset);
        } catch (IOException e) {
            throw state.failed(e);
        }
        end = offset;
        noted = true;
    }
}
