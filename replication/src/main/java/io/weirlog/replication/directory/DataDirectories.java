package io.weirlog.replication.directory;

import io.weirlog.log.storage.DiskFull;
import io.weirlog.log.storage.Storage;
import io.weirlog.log.storage.SystemLimitException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The folders that this broker's partitions are spread over: which partition is where, and which folders have failed.
///
/// ```
/// state    event                      next
/// online   it cannot be read at start offline
///          a log in it fails          offline
/// offline  the node starts again      online, if it can be read
/// ```
///
/// A partition without a directory is created in the online folder with the fewest partitions. While a folder is
/// offline, only partitions that are new to the cluster are created, because any other may have its records there.
public final class DataDirectories {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectories.class);

    private final Storage storage;
    private final UncertainLogs uncertain;
    /// Why a folder is offline; empty while it is online. In the order of the configuration.
    private final Map<Path, Optional<String>> folders = new LinkedHashMap<>();
    private final Set<Path> unreplayed = new HashSet<>();
    /// The location of each partition, by the name of its directory.
    private final Map<String, Place> places = new HashMap<>();
    /// The number of places in each folder.
    private final Map<Path, Integer> counts = new HashMap<>();
    /// Directories whose deletion was interrupted.
    private final List<Path> deleted = new ArrayList<>();
    /// The names of directories that the broker should have had at its start, until their logs are open.
    private final Set<String> missing = new HashSet<>();
    /// The last measured sizes, cached so that metrics never wait for a disk.
    private final Map<Path, Long> strayBytes = new ConcurrentHashMap<>();

    private volatile Set<Path> cordoned = Set.of();

    /// @param users the number of partitions that were placed there and have not left. A recreated topic may be placed
    ///     while the deleted topic's directory is still being removed
    private record Place(Path folder, int users) {
        Place withUsers(int changed) {
            return new Place(folder, changed);
        }
    }

    private DataDirectories(Storage storage, AbsentDirectories absent) {
        this.storage = storage;
        this.uncertain = new UncertainLogs(absent);
    }

    /// Scans the data directories, and creates missing ones.
    public static DataDirectories scan(Storage storage, List<DataDirectory> directories, AbsentDirectories absent) {
        var result = new DataDirectories(storage, absent);
        directories.forEach(directory -> result.folders.put(directory.path(), directory.problem()));
        var moved = new LinkedHashMap<Path, List<String>>();
        for (var folder : result.online()) {
            try {
                storage.createDirectories(folder);
                var found = DirectoryListing.look(storage, folder);
                result.add(folder, found);
                moved.put(folder, found.moved());
            } catch (IOException e) {
                LOG.error("the data directory {} cannot be used: its partitions stay offline", folder, e);
                result.folders.put(folder, Optional.of(e.toString()));
            }
        }
        moved.forEach((folder, names) -> names.forEach(name -> result.finishSwitch(folder, name)));
        return result;
    }

    /// Finishes or undoes an interrupted [DirectorySwitch]. It is not undone while an offline or absent folder may have
    /// the copy, which may hold later records.
    private void finishSwitch(Path folder, String name) {
        var interrupted = new DirectorySwitch(storage, folder, name);
        var copy = places.get(name);
        var inUse = copy == null ? folder : copy.folder();
        try {
            if (copy != null) {
                storage.syncDirectory(inUse);
                inUse = folder;
                deleted.add(interrupted.discardOriginal());
            } else if (online().size() == folders.size() && !uncertain.hasAbsentDirectory()) {
                interrupted.restore();
                put(name, new Place(folder, 0));
                LOG.info("{} stays in {}: its move was interrupted", name, folder);
            }
        } catch (IOException e) {
            LOG.error("the data directory {} cannot be used: the move of {} cannot be recovered", inUse, name, e);
            fail(inUse, e.toString());
        }
    }

    /// Keeps new partitions out of these folders, as long as another one is online.
    public void cordon(Set<Path> closed) {
        cordoned = Set.copyOf(closed);
    }

    public boolean isCordoned(Path folder) {
        return cordoned.contains(folder);
    }

    /// The online folders in the order in which they get partitions: the emptiest first, cordoned ones last.
    public synchronized List<Path> byPreference() {
        return online().stream()
                .sorted(Comparator.comparing(this::isCordoned)
                        .thenComparingInt(folder -> counts.getOrDefault(folder, 0)))
                .toList();
    }

    private void add(Path folder, DirectoryListing found) {
        found.foreign().forEach(name -> LOG.warn("{} is not a partition directory: ignoring it", folder.resolve(name)));
        found.deleted().forEach(name -> deleted.add(folder.resolve(name)));
        for (var name : found.inUse()) {
            if (!putIfAbsent(name, folder)) {
                uncertain.foundAgain(name, folder.resolve(name));
            }
        }
    }

    public UncertainLogs uncertain() {
        return uncertain;
    }

    /// The folders that can be used.
    public synchronized List<Path> online() {
        return folders.entrySet().stream()
                .filter(folder -> folder.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Returns all folders, each with the reason why it is offline, if it is.
    public synchronized Map<Path, Optional<String>> states() {
        return new LinkedHashMap<>(folders);
    }

    /// Returns the existing or future location of a partition's directory.
    ///
    /// @param name the name of the directory
    /// @param isNew whether the partition cannot have any records yet
    /// @param wanted the folder that was requested for it
    public synchronized Placement place(String name, boolean isNew, Optional<Path> wanted) {
        var known = places.get(name);
        if (known != null) {
            var problem = problem(known.folder());
            if (problem.isPresent()) {
                return new Placement.Offline(problem.get(), isUnreplayed(known.folder()));
            }
            put(name, known.withUsers(known.users() + 1));
            return new Placement.In(known.folder().resolve(name));
        }
        var online = online();
        if (online.isEmpty()) {
            return new Placement.Offline("all data directories are offline", false);
        }
        if (online.size() < folders.size() && !isNew) {
            return new Placement.Offline(
                    "it may be in a data directory that is offline, "
                            + folders.keySet().stream()
                                    .filter(folder -> !online.contains(folder))
                                    .toList(),
                    false);
        }
        var chosen = wanted.filter(folder -> online.contains(folder) && !isCordoned(folder))
                .orElseGet(() -> byPreference().getFirst());
        put(name, new Place(chosen, 1));
        return new Placement.In(chosen.resolve(name));
    }

    /// Why the partitions of a folder stay out of service; empty while it is online.
    public synchronized Optional<String> problem(Path folder) {
        return Objects.requireNonNull(folders.get(folder))
                .map(reason -> "its data directory " + folder + " is offline: " + reason);
    }

    /// The directories of all partitions, as far as they can be read.
    public synchronized List<Path> partitions() {
        var online = online();
        return all().filter(directory -> online.contains(StorageFailures.folderOf(directory)))
                .toList();
    }

    private Stream<Path> all() {
        return places.entrySet().stream()
                .flatMap(place -> Stream.concat(
                        Stream.of(place.getValue().folder().resolve(place.getKey())),
                        uncertain.copiesOf(place.getKey()).stream()));
    }

    /// The folder with a partition's directory, by that directory's name.
    public synchronized Optional<Path> folderOf(String name) {
        return Optional.ofNullable(places.get(name)).map(Place::folder);
    }

    private void put(String name, Place place) {
        remove(name);
        places.put(name, place);
        counts.merge(place.folder(), 1, Integer::sum);
    }

    private boolean putIfAbsent(String name, Path folder) {
        var isAbsent = !places.containsKey(name);
        if (isAbsent) {
            put(name, new Place(folder, 0));
        }
        return isAbsent;
    }

    private Optional<Place> remove(String name) {
        var former = Optional.ofNullable(places.remove(name));
        former.ifPresent(place -> counts.merge(place.folder(), -1, Integer::sum));
        return former;
    }

    /// Records that a partition's directory no longer exists under its name.
    public synchronized void left(Path directory) {
        var name = nameOf(directory);
        if (uncertain.dropCopy(name, directory)) {
            return;
        }
        remove(name)
                .filter(place -> place.users() > 1)
                .ifPresent(place -> put(name, place.withUsers(place.users() - 1)));
        for (var copy : uncertain.copiesOf(name)) {
            if (putIfAbsent(name, StorageFailures.folderOf(copy))) {
                uncertain.dropCopy(name, copy);
            }
        }
    }

    synchronized void renamed(Path from, Path to) {
        left(from);
        add(StorageFailures.folderOf(to), new DirectoryListing(List.of(nameOf(to)), List.of(), List.of(), List.of()));
    }

    /// Takes a folder out of service until the node starts again.
    ///
    /// @return false if it was already offline
    public synchronized boolean fail(Path folder, String reason) {
        return folders.replace(folder, Optional.empty(), Optional.of(reason));
    }

    public synchronized void failJournal(Path folder, IOException failure) {
        if (fail(folder, "its journal cannot be replayed: " + failure)) {
            unreplayed.add(folder);
        }
    }

    /// Whether the folder is offline because its journal cannot be replayed.
    public synchronized boolean isUnreplayed(Path folder) {
        return unreplayed.contains(folder);
    }

    /// Probes the folder with a write, to distinguish a failed disk from a failure of one partition.
    public boolean isUsable(Path folder) {
        try {
            var probe = folder.resolve(DirectoryListing.PROBE);
            try (var out = storage.openForWrite(probe)) {
                out.truncate(0);
                out.write(0, ByteBuffer.wrap(new byte[] {1}));
                out.syncData();
            }
            storage.delete(probe);
            return true;
        } catch (IOException e) {
            return DiskFull.isCauseOf(e) || SystemLimitException.isCauseOf(e);
        }
    }

    /// Returns the directories whose deletion the node's previous run left incomplete.
    public List<Path> deleted() {
        return List.copyOf(deleted);
    }

    /// Notes which partitions of a starting broker have no directory.
    public synchronized void expect(Set<String> names) {
        names.stream().filter(name -> !places.containsKey(name)).forEach(missing::add);
        uncertain.foundNowhere(missing);
    }

    /// Whether the directory was missing at the start, and no log has been opened in it since.
    public synchronized boolean wasMissing(Path directory) {
        return missing.contains(nameOf(directory));
    }

    public synchronized void opened(Path directory) {
        missing.remove(nameOf(directory));
        uncertain.settle(nameOf(directory));
        // The partition may have been placed while a deleted partition of its name was moving.
        movedTo(directory);
    }

    /// Notes the folder that a partition's directory is in now.
    public synchronized void movedTo(Path directory) {
        var name = nameOf(directory);
        remove(name).ifPresent(place -> put(name, new Place(StorageFailures.folderOf(directory), place.users())));
    }

    /// Puts aside the directories of partitions whose names are not in `expected`. One that cannot be moved stays in
    /// place, where it can only obstruct a new partition of the same name.
    ///
    /// @return the new places
    public List<Path> quarantineUnexpected(Set<String> expected) {
        List<Path> strays = new ArrayList<>();
        for (var directory : unexpected(expected)) {
            try {
                strays.add(quarantine(directory));
                left(directory);
            } catch (IOException e) {
                LOG.error("the metadata has no partition for {}, and it cannot be put aside", directory, e);
            }
        }
        return strays;
    }

    /// Omits the logs of an offline folder, because its journal or a recovery may still need them under their names.
    private synchronized List<Path> unexpected(Set<String> expected) {
        return partitions().stream()
                .filter(directory -> !expected.contains(nameOf(directory)))
                .sorted()
                .toList();
    }

    /// Puts aside the other copies of a log that is about to be opened.
    public void quarantineCopiesOf(Path directory) throws IOException {
        for (var copy : uncertain.copiesOf(nameOf(directory))) {
            if (problem(StorageFailures.folderOf(copy)).isEmpty()) {
                LOG.warn("{} has a second copy, which is kept as {}", directory, quarantine(copy));
                left(copy);
            }
        }
    }

    /// Puts a partition's directory aside.
    ///
    /// @return its new place
    public Path quarantine(Path directory) throws IOException {
        return StrayDirectories.quarantine(storage, StorageFailures.folderOf(directory), nameOf(directory));
    }

    /// Measures the size of the folder's stray directories. It waits for the disk.
    public void measureStrays(Path folder) {
        strayBytes.put(folder, StrayDirectories.sizeBytes(storage, folder));
    }

    public long strayBytes(Path folder) {
        return strayBytes.getOrDefault(folder, 0L);
    }

    private static String nameOf(Path directory) {
        return directory.getFileName().toString();
    }
}
