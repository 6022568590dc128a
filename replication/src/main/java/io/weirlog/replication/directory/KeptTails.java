package io.weirlog.replication.directory;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.log.DamagedLog;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.storage.DeletedDirectory;
import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps copies of the records that replicas had to truncate although they may have been acknowledged (R13). Only an
/// operator deletes them, by hand or with their topic.
///
/// ```
/// cut.stray/<risk>_<topic id>_<last epoch>_<first offset>_<end offset>/orders-3/
/// ```
///
/// Every version leaves a `*.stray` directory alone. The name identifies the records, so a repeated truncation makes no
/// second copy. An unfinished copy has the name of a deleted log, which the next start removes.
public final class KeptTails {
    public static final String FOLDER = "cut.stray";

    private static final Logger LOG = LoggerFactory.getLogger(KeptTails.class);
    private static final Pattern NAME = Pattern.compile(
            "(lost|unsure)_(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})_\\d+_(\\d{1,18})_(\\d{1,18})");

    public enum Risk {
        /// There is evidence that the leader lacks acknowledged records.
        LOST,
        /// The replica cannot rule out that the leader lacks acknowledged records.
        UNSURE
    }

    public record Tail(Path directory, Risk risk, TopicId topicId, long startOffset, long endOffset) {}

    private record Source(Path directory, Optional<LeaderEpoch> latestEpoch, Offset end, Copier copier) {}

    private interface Copier {
        void copyTail(Offset from, Path directory) throws IOException;
    }

    private final Storage storage;
    private final Map<Path, List<Tail>> found = new ConcurrentSkipListMap<>();

    public KeptTails(Storage storage) {
        this.storage = storage;
    }

    /// Copies the log's records from an offset on. The copy is durable on return.
    public void keep(TopicId topicId, PartitionLog log, Offset from, Risk risk) throws IOException {
        keep(topicId, new Source(log.directory(), log.latestEpoch(), log.logEndOffset(), log::copyTail), from, risk);
    }

    /// Durably copies the records from an offset on, from a log that cannot be opened.
    public void keep(TopicId topicId, DamagedLog log, Offset from, Risk risk) throws IOException {
        keep(topicId, new Source(log.repair().directory(), log.latestEpoch(), log.end(), log::copyTail), from, risk);
    }

    private void keep(TopicId topicId, Source log, Offset from, Risk risk) throws IOException {
        var root = StorageFailures.folderOf(log.directory());
        var end = log.end();
        var parent = root.resolve(FOLDER)
                .resolve(risk.name().toLowerCase(Locale.ROOT) + "_" + topicId.value() + "_"
                        + log.latestEpoch().map(LeaderEpoch::value).orElse(0) + "_" + from.value() + "_" + end.value());
        var target = parent.resolve(String.valueOf(log.directory().getFileName()));
        if (!storage.exists(target)) {
            copy(log, from, parent, target);
        }
        for (var directory : List.of(parent, root.resolve(FOLDER), root)) {
            storage.syncDirectory(directory);
        }
        // List the copy at once, or the cluster would be reported as healthy until the next scan.
        found.merge(
                root,
                List.of(new Tail(target, risk, topicId, from.value(), end.value())),
                (known, added) ->
                        Stream.concat(known.stream(), added.stream()).distinct().toList());
        LOG.warn(
                "the records from offset {} to {} may have been acknowledged, and are kept in {} (R13)",
                from,
                end,
                target);
    }

    private void copy(Source log, Offset from, Path parent, Path target) throws IOException {
        var unfinished = DeletedDirectory.of(log.directory());
        try {
            log.copier().copyTail(from, unfinished);
            storage.createDirectories(parent);
            storage.rename(unfinished, target);
        } catch (IOException e) {
            try {
                DeletedDirectory.delete(storage, unfinished);
            } catch (IOException also) {
                e.addSuppressed(also);
            }
            throw e;
        }
    }

    /// Deletes a copy, and waits for the disk. The next scan finds any remains of a failed deletion.
    public void delete(Tail tail) {
        try {
            DeletedDirectory.delete(storage, tail.directory());
            var parent = StorageFailures.folderOf(tail.directory());
            if (storage.list(parent).isEmpty()) {
                storage.delete(parent);
            }
        } catch (IOException e) {
            LOG.warn("{} could not be deleted with its topic", tail.directory(), e);
        }
    }

    /// The copies of these topics in a data directory, as of its last scan.
    public List<Tail> of(Path root, Set<TopicId> topics) {
        return found.getOrDefault(root, List.of()).stream()
                .filter(tail -> topics.contains(tail.topicId()))
                .toList();
    }

    /// Lists the copies of a data directory for [#all]. It waits for the disk.
    public void scan(Path root) {
        // This map's `compute` holds no lock during the listing, and repeats it if a copy was added meanwhile.
        found.compute(root, (_, _) -> in(storage, root));
    }

    /// The copies as of the last scans, and those made since.
    public List<Tail> all() {
        return found.values().stream().flatMap(List::stream).toList();
    }

    /// Lists a directory that an operator may have deleted.
    static List<String> names(Storage storage, Path directory) {
        try {
            return storage.list(directory);
        } catch (IOException e) {
            return List.of();
        }
    }

    static List<Tail> in(Storage storage, Path root) {
        var tails = new ArrayList<Tail>();
        for (var name : names(storage, root.resolve(FOLDER))) {
            var parts = NAME.matcher(name);
            var parent = root.resolve(FOLDER).resolve(name);
            if (parts.matches()) {
                names(storage, parent)
                        .forEach(partition -> tails.add(new Tail(
                                parent.resolve(partition),
                                Risk.valueOf(parts.group(1).toUpperCase(Locale.ROOT)),
                                new TopicId(UUID.fromString(parts.group(2))),
                                Long.parseLong(parts.group(3)),
                                Long.parseLong(parts.group(4)))));
            }
        }
        return tails;
    }
}
