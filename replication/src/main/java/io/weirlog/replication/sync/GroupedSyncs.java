package io.weirlog.replication.sync;

import io.weirlog.log.storage.Storage;
import io.weirlog.replication.directory.ForwardingStorage;
import io.weirlog.replication.execution.DiskWaitThread;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A storage that batches the syncs of directories and small files ([SyncGroup]). Creating a log or beginning an epoch
/// takes several of them, and many threads may do that at once. All other calls pass straight through, as do those of
/// owner threads, which must not wait for a group.
public final class GroupedSyncs extends ForwardingStorage implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupedSyncs.class);

    /// The group of each data directory that supports shared syncs.
    private final Map<Path, SyncGroup> groups = new HashMap<>();

    /// Opens the shared syncs of the data directories that support them. Call it before any log is opened.
    public GroupedSyncs(Storage storage, List<Path> folders, SyncConfig config) {
        super(storage);
        for (var folder : config.shared() ? folders : List.<Path>of()) {
            try {
                storage.fileSystemSync(folder).ifPresent(sync -> groups.put(folder, new SyncGroup(sync)));
            } catch (IOException e) {
                LOG.warn("{}: each small file is synced separately", folder, e);
            }
        }
    }

    @Override
    public void syncSmall(Path file, WritableFile written) throws IOException {
        sync(file, written::syncData);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        sync(directory, () -> storage().syncDirectory(directory));
    }

    @Override
    public void syncNew(Path directory, List<String> files) throws IOException {
        sync(directory, () -> storage().syncNew(directory, files));
    }

    /// Makes everything in a data directory durable. Returns false if each file has to be synced by itself.
    boolean syncFileSystem(Path folder) throws IOException {
        var group = groups.get(folder);
        return group != null && group.syncAll();
    }

    private void sync(Path path, SyncGroup.Single single) throws IOException {
        if (!(Thread.currentThread() instanceof DiskWaitThread)) {
            single.sync();
            return;
        }
        for (var group : groups.entrySet()) {
            if (path.startsWith(group.getKey())) {
                group.getValue().sync(single);
                return;
            }
        }
        single.sync();
    }

    @Override
    public void close() {
        groups.forEach((folder, group) -> {
            try {
                group.close();
            } catch (IOException e) {
                LOG.warn("{} was left open", folder, e);
            }
        });
    }
}
