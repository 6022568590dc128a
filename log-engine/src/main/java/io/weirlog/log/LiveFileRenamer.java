package io.weirlog.log;

import io.weirlog.log.storage.SmallFiles;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives an open log's files their plain names. It needs no sync, and a failure only postpones it, because any mix of
/// [LiveFileNames] is valid. Owner thread only.
final class LiveFileRenamer {
    private static final Logger LOG = LoggerFactory.getLogger(LiveFileRenamer.class);

    private final LogContext context;
    private final LogState state;
    private final LogProducers producers;
    private boolean isDone;

    LiveFileRenamer(LogContext context, LogState state, LogProducers producers) {
        this.context = context;
        this.state = state;
        this.producers = producers;
    }

    void renameIfDue() {
        if (isDone || state.isClosed() || state.isPoisoned()) {
            return;
        }
        try {
            isDone = producers.checksums().withoutWriters(this::renameAll);
        } catch (IOException e) {
            LOG.warn("{}: the renaming of its files is postponed: {}", context.directory(), e.toString());
        }
    }

    /// Returns false if a file has to wait, because a sync thread will open it by its present name.
    private boolean renameAll() throws IOException {
        var unsynced = producers.unsynced().all();
        var isComplete = true;
        for (var name : context.storage().list(context.directory())) {
            if (!LiveFileNames.plain(name).equals(name) && LogFileNames.isOurs(name)) {
                if (unsynced.contains(context.file(name))) {
                    isComplete = false;
                } else {
                    rename(name);
                }
            }
        }
        return isComplete;
    }

    private void rename(String name) throws IOException {
        var storage = context.storage();
        var from = context.file(name);
        var to = LiveFileNames.plain(from);
        if (LogFileNames.isText(name)) {
            SmallFiles.mend(storage, from); // A crash may part the file from its copy.
        }
        storage.rename(from, to);
        if (storage.exists(SmallFiles.temporary(from))) {
            try {
                storage.rename(SmallFiles.temporary(from), SmallFiles.temporary(to));
            } catch (IOException e) {
                // Empty the copy: it would grow old under its former name, where recovery may look for it.
                SmallFiles.writeUnsynced(storage, SmallFiles.temporary(from), "");
                throw e;
            }
        }
    }
}
