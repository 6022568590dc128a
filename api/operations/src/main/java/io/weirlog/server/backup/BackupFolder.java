package io.weirlog.server.backup;

import io.weirlog.log.archive.DamagedObjectException;
import io.weirlog.log.store.ObjectKeys;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.log.store.StoreException;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.schema.SchemaCopies;
import io.weirlog.server.store.OwnerNotes;
import io.weirlog.server.store.UseMarks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

/// One cluster's folder in the store. Every method blocks.
public record BackupFolder(ObjectStore store, String name) {
    /// A checkpoint is given up only after this many bad reads. Its successor would lack all that it hands on, such as
    /// the delayed records whose delivery is not archived yet (A10).
    private static final int READS_MAX = 8;

    public static List<BackupFolder> all(ObjectStore store) throws IOException {
        var names = new TreeSet<String>();
        store.forEachPage(
                "",
                page -> page.folders().stream()
                        .filter(ObjectKeys::isValidFolder)
                        .forEach(folder -> names.add(folder.substring(0, folder.length() - 1))));
        return names.stream().map(name -> new BackupFolder(store, name)).toList();
    }

    /// Finds a backup by its name, or the only one with checkpoints that has this cluster id. Adopted ones come last.
    ///
    /// @param wanted empty for any cluster id
    /// @param own this cluster's backup, which matches only by name
    public static BackupFolder find(ObjectStore store, String wanted, Optional<String> own) throws IOException {
        var known = new ArrayList<String>();
        var bare = new ArrayList<BackupFolder>();
        for (var backup : all(store)) {
            if (backup.name.equals(wanted)) {
                return backup;
            }
            if (own.equals(Optional.of(backup.name))) {
                continue;
            }
            if (!backup.checkpoints().isEmpty()) {
                known.add(backup.name);
            } else if (backup.name.matches(".+\\.[0-9a-f]{10}")
                    && (wanted.isEmpty() || backup.clusterId().equals(wanted))) {
                bare.add(backup);
            }
        }
        var current = new ArrayList<String>();
        var adopted = new ArrayList<String>();
        for (var name : known) {
            var backup = new BackupFolder(store, name);
            if (wanted.isEmpty() || backup.clusterId().equals(wanted)) {
                (backup.successor().isEmpty() ? current : adopted).add(name);
            }
        }
        var matching = current.isEmpty() ? adopted : current;
        if (matching.size() == 1) {
            return new BackupFolder(store, matching.getFirst());
        }
        if (!matching.isEmpty()) {
            throw ProblemException.invalid("several backups match: name one of " + some(matching));
        }
        if (!bare.isEmpty()) {
            throw ProblemException.invalid(
                    bare.getFirst().withoutCheckpoint().problem().getMessage());
        }
        throw ProblemException.invalid(
                known.isEmpty()
                        ? "the store has no checkpoint of " + (own.isPresent() ? "another" : "any") + " cluster: "
                                + contents(store, own)
                        : "the store has no backup '" + ServerProblems.shortened(wanted) + "', only " + some(known));
    }

    /// Describes a store without backups.
    private static String contents(ObjectStore store, Optional<String> own) throws IOException {
        var root = store.list("", Optional.empty());
        if (root.folders().contains("topics/") || root.folders().contains("checkpoints/")) {
            return "archive.url names one backup, but must name the folder above";
        }
        if (root.objects().isEmpty() && root.folders().size() <= (own.isPresent() ? 1 : 0)) {
            return (own.isPresent() ? "it has only this cluster's folder" : "it is empty") + "; check archive.url";
        }
        return "it has only other objects; check the bucket and the folder in archive.url";
    }

    public static String some(List<String> names) {
        return names.size() <= 5
                ? String.join(", ", names)
                : some(names.subList(0, 5)) + " and " + (names.size() - 5) + " more";
    }

    /// Returns the checkpoints, oldest first.
    public List<CheckpointKey> checkpoints() throws IOException {
        return keys(CheckpointKey.folder(name)).stream()
                .flatMap(key -> CheckpointKey.parse(key).stream())
                .toList();
    }

    /// Returns the last of these checkpoints that is sound.
    public Optional<Checkpoint> newest(List<CheckpointKey> keys, Consumer<String> notes) throws IOException {
        for (var key : keys.reversed()) {
            var checkpoint = read(key, notes);
            if (checkpoint.isPresent()) {
                return checkpoint;
            }
        }
        return Optional.empty();
    }

    /// Returns empty for a checkpoint that is damaged, or was deleted since the listing.
    public Optional<Checkpoint> read(CheckpointKey key, Consumer<String> notes) throws IOException {
        var damage = Optional.<String>empty();
        for (int read = 0; read < READS_MAX; read++) {
            try {
                return Optional.of(Checkpoint.decode(key, store.readAll(key.text(), Checkpoint.BYTES_MAX)));
            } catch (DamagedObjectException e) {
                damage = Optional.of("a checkpoint is skipped: " + e.getMessage());
            } catch (StoreException e) {
                if (e.kind() != StoreException.Kind.MISSING) {
                    throw e;
                }
            }
        }
        damage.ifPresent(notes);
        return Optional.empty();
    }

    public ProblemException withoutCheckpoint() {
        return RestoreProblems.refused(
                "the backup " + name
                        + " has no sound checkpoint: it is damaged or an unfinished copy, its cluster has written none yet, or another cluster has adopted it");
    }

    public String clusterId() {
        return name.replaceFirst("\\.[^.]*$", "");
    }

    public Optional<String> successor() throws IOException {
        return OwnerNotes.read(store, name).successor();
    }

    /// Protects the objects that this folder's checkpoints can refer to from all sweeps, because another cluster reads
    /// them.
    public void markUsedBy(String backup) throws IOException {
        var keys = checkpoints();
        marks().put(backup, keys.isEmpty() ? Long.MAX_VALUE : keys.getLast().index() + 1);
    }

    public List<String> users() throws IOException {
        return marks().users();
    }

    public SchemaCopies schemas() {
        return new SchemaCopies(store, name);
    }

    public UseMarks marks() {
        return new UseMarks(store, name);
    }

    private List<String> keys(String folder) throws IOException {
        var keys = new ArrayList<String>();
        store.forEachPage(folder, page -> page.objects().forEach(object -> keys.add(object.key())));
        Collections.sort(keys);
        return keys;
    }
}
