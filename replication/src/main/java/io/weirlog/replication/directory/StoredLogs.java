package io.weirlog.replication.directory;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.PartitionIdentity;
import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The logs on a broker's disks, whether or not the metadata list them. Every method but [#has] waits for the disks.
public final class StoredLogs {
    private static final Logger LOG = LoggerFactory.getLogger(StoredLogs.class);
    private static final Pattern NAME = Pattern.compile("(.+)-(0|[1-9][0-9]{0,8})");

    private final Storage storage;
    private final DataDirectories directories;
    private final BiConsumer<Path, IOException> failed;

    /// @param topic the topic name in the directory's name
    public record Log(Path directory, String topic, TopicPartition id, Optional<LeaderEpoch> lastEpoch) {}

    /// @param failed takes a data directory offline
    public StoredLogs(Storage storage, DataDirectories directories, BiConsumer<Path, IOException> failed) {
        this.failed = failed;
        this.storage = storage;
        this.directories = directories;
    }

    /// Lists the logs that name their topic id, in the order of their paths. A recovery must not overlook a log. So an
    /// unreadable one takes its data directory offline, whose history mark then makes a later start report the log.
    ///
    /// @throws IOException if that directory is the last one, or the error does not concern its disk
    public List<Log> all() throws IOException {
        var logs = new ArrayList<Log>();
        for (var directory : new TreeSet<>(directories.partitions())) {
            try {
                read(directory).ifPresent(logs::add);
            } catch (IOException e) {
                if (directories.online().size() > 1) {
                    failed.accept(StorageFailures.folderOf(directory), e);
                }
                if (isOnline(directory)) {
                    throw e;
                }
            }
        }
        logs.removeIf(log -> !isOnline(log.directory()));
        return logs;
    }

    private boolean isOnline(Path directory) {
        return directories.problem(StorageFailures.folderOf(directory)).isEmpty();
    }

    /// Whether a hosted replica has a directory, perhaps on a disk that has failed since the start.
    public boolean has(String name) {
        return directories
                .folderOf(name)
                .filter(folder -> !directories.wasMissing(folder.resolve(name)))
                .isPresent();
    }

    public Optional<Log> read(Path directory) throws IOException {
        var name = NAME.matcher(String.valueOf(directory.getFileName()));
        var topic = PartitionIdentity.topicIdIn(storage, directory);
        if (!name.matches() || topic.isEmpty()) {
            return Optional.empty();
        }
        var id = new TopicPartition(topic.get(), Integer.parseInt(name.group(2)));
        return Optional.of(new Log(directory, name.group(1), id, PartitionIdentity.lastEpochIn(storage, directory)));
    }

    /// Renames a log's directory to match another topic name. Call it before any log is opened.
    public void rename(Log log, String topic) throws IOException {
        var target = log.directory().resolveSibling(new PartitionIdentity(topic, log.id()).directoryName());
        if (storage.exists(target)) {
            LOG.warn("{} belongs to another topic; it is kept as {}", target, directories.quarantine(target));
            directories.left(target);
        }
        storage.rename(log.directory(), target);
        directories.renamed(log.directory(), target);
        storage.syncDirectory(StorageFailures.folderOf(target));
        LOG.warn("{} is {} now, because another topic has its name", log.directory(), target);
    }

    /// Whether no data directory can have a log under this name, even after a power failure.
    public boolean isGone(String name) throws IOException {
        var online = directories.online();
        if (online.size() < directories.states().size()
                || directories.uncertain().hasAbsentDirectory()) {
            return false;
        }
        for (var folder : online) {
            if (storage.exists(folder.resolve(name))) {
                return false;
            }
            storage.syncDirectory(folder);
        }
        return true;
    }
}
