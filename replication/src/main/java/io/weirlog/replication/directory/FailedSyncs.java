package io.weirlog.replication.directory;

import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts the runs of this broker in which a sync has failed.
///
/// A killed broker loses no writes while its machine stays up, because unsynced data are in the kernel's page cache. A
/// failed sync ends that guarantee: the kernel may have dropped the pages, and neither a read nor a later sync reveals
/// it. The next run must know, or the controller would treat its replicas as complete (R10).
///
/// The count is in the name of an empty file, which takes no room on a full disk. Each data directory has it,
/// because one of them is failing. It need not be synced: it matters only as long as the page cache does.
public final class FailedSyncs {
    private static final Logger LOG = LoggerFactory.getLogger(FailedSyncs.class);

    private final Storage storage;
    private final List<Path> folders;
    private final int formerLives;
    private boolean noted;
    private volatile boolean hasAny;

    private FailedSyncs(Storage storage, List<Path> folders, int formerLives) {
        this.storage = storage;
        this.folders = folders;
        this.formerLives = formerLives;
    }

    /// Reads the count that earlier runs have recorded.
    public static FailedSyncs read(Storage storage, DataDirectories directories) {
        var most = 0;
        for (var folder : directories.online()) {
            try {
                most = Math.max(most, noted(storage, folder));
            } catch (IOException e) {
                LOG.error("the data directory {} cannot be used: its partitions stay offline", folder, e);
                directories.fail(folder, e.toString());
            }
        }
        return new FailedSyncs(storage, directories.online(), most);
    }

    private static int noted(Storage storage, Path folder) throws IOException {
        return storage.list(folder).stream()
                .map(DirectoryListing.FAILED_SYNCS::matcher)
                .filter(Matcher::matches)
                .mapToInt(found -> Integer.parseInt(found.group(1)))
                .max()
                .orElse(0);
    }

    /// Records that a sync has failed in this run.
    synchronized void note(IOException failure) {
        hasAny = true;
        if (noted) {
            return;
        }
        for (var folder : folders) {
            try {
                storage.openForWrite(folder.resolve(name(formerLives + 1))).close();
                noted = true;
                storage.delete(folder.resolve(name(formerLives)));
            } catch (IOException e) {
                LOG.warn("{}: cannot record a failed sync ({})", folder, failure.toString(), e);
            }
        }
    }

    /// Returns whether a sync has failed in this run.
    public boolean hasAny() {
        return hasAny;
    }

    private static String name(int lives) {
        return "failed-syncs." + lives;
    }

    /// Identifies the page cache that holds all of this broker's writes from before this start.
    ///
    /// @param bootId names the run of the machine's kernel
    public UUID pageCacheId(UUID bootId) {
        return formerLives == 0
                ? bootId
                : UUID.nameUUIDFromBytes((bootId + " " + formerLives).getBytes(StandardCharsets.US_ASCII));
    }
}
