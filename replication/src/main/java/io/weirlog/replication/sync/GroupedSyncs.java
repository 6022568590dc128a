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

/// The storage of logs that many threads make or promote at once: names and small files, which take several syncs for
/// each log, are made durable together ([SyncGroup]). Everything else goes to the storage as it is, and so does
/// what an owner's thread does: it must not wait for others.
public final class GroupedSyncs extends ForwardingStorage implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupedSyncs.class);

    /// By data directory, of those that have it.
    private final Map<Path, SyncGroup> groups = new HashMap<>();

    /// Opens what the data directories have of shared syncs, before their first log is opened.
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
