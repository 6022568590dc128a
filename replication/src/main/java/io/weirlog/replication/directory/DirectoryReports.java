package io.weirlog.replication.directory;

import io.weirlog.common.TopicPartition;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps the metadata's record of each replica's data directory up to date (ADR 39). Nothing waits for a report, except
/// a move between disks: the metadata forget the replica's directory first, so that no crash leaves them wrong.
///
/// Thread-safe. No method waits for a disk or for the controller.
public final class DirectoryReports {
    /// Offline replicas are rechecked at each of this many ticks. A newly opened log is usually in service by then.
    private static final int EAGER_TICKS = 4;
    /// The interval of later rechecks. A replica may stay offline for days, and each check visits all replicas.
    private static final int OFFLINE_SEARCH_TICKS = 60;

    /// The cluster's metadata.
    public interface Registry {
        /// Returns the recorded directories from this node's newest metadata; empty if none are to be recorded.
        Optional<Recorded> recorded();

        /// Proposes the first of these changes, as many as fit into a command. They count only if the record still has
        /// this version, which they then raise. The future completes when the attempt has ended.
        CompletableFuture<?> record(long version, Map<TopicPartition, Optional<Path>> changes);
    }

    public record Recorded(long version, Function<TopicPartition, Optional<Path>> folderOf) {}

    /// @param doubtfulBefore below this version, a report in flight may still record the replica's old directory
    private record Leaving(TopicPartition id, long doubtfulBefore) {}

    private final Supplier<Map<TopicPartition, Optional<Path>>> openLogs;
    private @Nullable Registry registry;
    private @Nullable Leaving leaving;
    private CompletableFuture<?> attempt = CompletableFuture.completedFuture(null);
    /// The version from which none of the reports sent so far can still take effect.
    private long settledVersion;

    private boolean hasOfflineLogs;
    private long quietTicks;
    private volatile boolean isDue = true;

    /// @param openLogs returns each replica's data directory, which is empty while its log is not in service
    public DirectoryReports(Supplier<Map<TopicPartition, Optional<Path>>> openLogs) {
        this.openLogs = openLogs;
    }

    /// Must be called once the broker is registered, and before it opens a log.
    public synchronized void begin(Registry metadata) {
        registry = metadata;
    }

    /// Must be called when a log has opened, or when the directories in the metadata may have changed unnoticed.
    public void recheck() {
        isDue = true;
    }

    /// Reports what has changed, and repeats a report that was lost.
    public synchronized void tick() {
        quietTicks++;
        if (isDue || (hasOfflineLogs && (quietTicks <= EAGER_TICKS || quietTicks % OFFLINE_SEARCH_TICKS == 0))) {
            report(attempt.isDone(), Map.of());
        }
    }

    /// Whether a log may change its directory now. The caller asks until it may, and then calls [#moveEnded].
    public synchronized boolean mayLeave(TopicPartition id) {
        var asking = leaving == null ? new Leaving(id, settledVersion) : leaving;
        leaving = asking;
        boolean isUnknown = recorded().map(known -> isUnknown(asking, known)).orElse(true);
        if (!isUnknown) {
            report(false, Map.of());
        }
        return isUnknown;
    }

    private static boolean isUnknown(Leaving log, Recorded known) {
        return known.version() >= log.doubtfulBefore()
                && known.folderOf().apply(log.id()).isEmpty();
    }

    /// @param target the destination, or empty unless the log is durable there
    public synchronized void moveEnded(Optional<Path> target) {
        var ended = leaving;
        leaving = null;
        if (ended != null) {
            report(false, target.isPresent() ? Map.of(ended.id(), target) : Map.of());
        }
    }

    private Optional<Recorded> recorded() {
        return Optional.ofNullable(registry).flatMap(Registry::recorded);
    }

    private void report(boolean mayRepeat, Map<TopicPartition, Optional<Path>> arrived) {
        var known = recorded().filter(found -> mayRepeat || found.version() >= settledVersion);
        quietTicks = isDue ? 0 : quietTicks;
        isDue = known.isEmpty();
        if (known.isEmpty()) {
            return;
        }
        var changes = changes(known.get(), arrived);
        // Even an empty report raises the version, which invalidates a delayed report that may be wrong by now.
        if (!changes.isEmpty() || known.get().version() < settledVersion) {
            isDue = true;
            settledVersion = known.get().version() + 1;
            attempt = Objects.requireNonNull(registry).record(known.get().version(), changes);
        }
    }

    private Map<TopicPartition, Optional<Path>> changes(Recorded known, Map<TopicPartition, Optional<Path>> arrived) {
        var folders = new HashMap<>(openLogs.get());
        folders.putAll(arrived);
        hasOfflineLogs = folders.values().removeIf(Optional::isEmpty);
        if (leaving != null) {
            folders.put(leaving.id(), Optional.empty());
        }
        folders.entrySet()
                .removeIf(folder -> known.folderOf().apply(folder.getKey()).equals(folder.getValue()));
        return new TreeMap<>(folders);
    }
}
