package io.weirlog.replication.directory;

import io.weirlog.log.DelayedTasks;
import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores in each data directory which metadata its logs have followed, so that a start notices metadata that went
/// back (M5).
///
/// The mark is the name of an empty file, like a generation. Each directory's own timer renames it, so a disk that
/// hangs delays neither the metadata nor the other disks.
public final class HistoryMarks {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryMarks.class);

    private final Storage storage;
    private final DataDirectories directories;
    private final BiConsumer<Path, IOException> failed;
    private final Map<Path, Directory> folders = new LinkedHashMap<>();
    private final Map<Path, List<String>> found = new LinkedHashMap<>();
    private volatile String newest = "";

    private final class Directory {
        private final Path path;
        /// The marks on disk. A backup that was restored over the directory leaves several.
        private final List<String> marks;
        private final AtomicBoolean isScheduled = new AtomicBoolean();
        private volatile DelayedTasks timer = DelayedTasks.AT_ONCE;
        private String durable = "";

        Directory(Path path) throws IOException {
            this.path = path;
            this.marks = new ArrayList<>(storage.list(path).stream()
                    .map(DirectoryListing.HISTORY::matcher)
                    .filter(Matcher::matches)
                    .map(name -> name.group(1))
                    .toList());
        }

        synchronized void store() {
            isScheduled.set(false);
            var mark = newest;
            if (mark.equals(durable) || directories.problem(path).isPresent()) {
                return;
            }
            try {
                rename(mark);
                storage.syncDirectory(path);
                durable = mark;
            } catch (IOException e) {
                // The node interrupts its timers when it stops, and then stores the marks once more.
                if (!Thread.currentThread().isInterrupted()) {
                    failed.accept(path, e);
                }
            }
        }

        private void rename(String mark) throws IOException {
            while (marks.size() > 1) {
                storage.delete(file(marks.getLast()));
                marks.removeLast();
            }
            if (marks.isEmpty()) {
                StrayDirectories.keepAll(storage, path);
                storage.openForWrite(file(mark)).close();
                marks.add(mark);
            } else if (!marks.contains(mark)) {
                storage.rename(file(marks.getFirst()), file(mark));
                marks.set(0, mark);
            }
        }

        synchronized boolean isMarked() {
            return !marks.isEmpty();
        }

        private Path file(String mark) {
            return path.resolve("history." + mark);
        }
    }

    /// @param failed called if a mark cannot be stored
    public HistoryMarks(Storage storage, DataDirectories directories, BiConsumer<Path, IOException> failed) {
        this.storage = storage;
        this.directories = directories;
        this.failed = failed;
        for (var path : directories.online()) {
            try {
                var folder = new Directory(path);
                folders.put(path, folder);
                found.put(path, List.copyOf(folder.marks));
            } catch (IOException e) {
                LOG.error("the data directory {} cannot be used: its partitions stay offline", path, e);
                directories.fail(path, e.toString());
            }
        }
    }

    /// The marks that the directories had at the start.
    public List<String> found() {
        return found.values().stream().flatMap(List::stream).toList();
    }

    /// The marks that the data directory of a log had at the start.
    public List<String> foundBeside(StoredLogs.Log log) {
        return found.getOrDefault(StorageFailures.folderOf(log.directory()), List.of());
    }

    public void useTimer(Path path, DelayedTasks timer) {
        Objects.requireNonNull(folders.get(path)).timer = timer;
    }

    /// Notes the metadata that the broker is about to act on. It waits for no disk.
    ///
    /// @param isUrgent whether to store the mark at once, and not at the next checkpoint
    public void advance(String mark, boolean isUrgent) {
        newest = mark;
        for (var folder : folders.values()) {
            if (isUrgent && folder.isScheduled.compareAndSet(false, true)) {
                folder.timer.schedule(folder::store, 0);
            }
        }
    }

    /// Makes the newest mark durable in one directory.
    public void store(Path path) {
        Objects.requireNonNull(folders.get(path)).store();
    }

    /// Lists the stray directories that may be deleted with their topic. Those from before the data directory's first
    /// mark stay, because earlier versions promised never to delete them. Waits for the disk.
    public List<Path> deletableStrays(Path path) {
        return Objects.requireNonNull(folders.get(path)).isMarked()
                ? StrayDirectories.deletableIn(storage, path)
                : List.of();
    }
}
