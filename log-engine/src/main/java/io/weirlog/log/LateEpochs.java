package io.weirlog.log;

import io.weirlog.common.Offset;
import java.io.IOException;

/// Corrects the epochs of a log that an older version copied from a compacted one. That version started each epoch at
/// its first received batch, although the epoch may have started anywhere in the gap before that batch.
final class LateEpochs {
    private LateEpochs() {}

    static void mend(LogContext context, LogState state) throws IOException {
        var view = state.view();
        var mended = EpochHistory.EMPTY;
        for (var entry : view.epochs().entries()) {
            var start = entry.start().value();
            if (start > view.logStartOffset() && start <= view.logEndOffset()) {
                start = Math.max(view.logStartOffset(), LogTruncator.endOfBatchesBefore(view, start));
            }
            mended = mended.begin(entry.epoch(), new Offset(start));
        }
        if (!mended.equals(view.epochs())) {
            EpochFile.write(context.storage(), context.directory(), mended);
            state.publish(view.withEpochs(mended));
        }
    }
}
