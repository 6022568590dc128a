package io.weirlog.server.restore;

import io.weirlog.log.archive.Loss;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.log.store.StoreException;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.backup.BackupFolder;
import io.weirlog.server.backup.CheckpointKey;
import io.weirlog.server.backup.DelayChunks;
import io.weirlog.server.schema.SchemaCopies;
import io.weirlog.server.store.ClusterMarker;
import io.weirlog.server.store.OwnerNotes;
import io.weirlog.storage.v1.CheckpointDelays;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Verifies the objects of a backup that belong to no topic: the marker, the brokers' notes and the checkpoints.
record FolderVerification(BackupFolder folder, Consumer<BackupFinding> findings) {
    void checkOwner(MetadataImage image) throws IOException {
        var notes = OwnerNotes.read(folder.store(), folder.name());
        if (notes.successor().isPresent()) {
            findings.accept(BackupFinding.warning(
                    "", "the cluster " + notes.successor().get() + " has adopted this backup, and will delete it"));
            return;
        }
        var marker = ClusterMarker.key(folder.name());
        if (!checkText(marker, ClusterMarker.content(folder.clusterId()))) {
            findings.accept(BackupFinding.problem(
                    marker,
                    "the marker " + marker + " is missing, so the cluster cannot use this store."
                            + " Unless this is an unfinished copy, create an object with that key"));
        }
        for (var note : notes.writers()) {
            var _ = checkText(note.key(), note.content());
        }
        // A broker writes its note before any checkpoint. Version 0.3.0 has neither notes nor positions.
        if (notes.writers().isEmpty() && image.position().isPresent()) {
            findings.accept(BackupFinding.warning(
                    "",
                    "the notes in " + OwnerNotes.in(folder.name()) + " are missing; running brokers write them again"));
        }
    }

    /// Returns whether the object exists. No broker reads its text, so damage there only casts doubt on the store.
    private boolean checkText(String key, ObjectStore.Body content) throws IOException {
        var expected = new ByteArrayOutputStream();
        var found = new ByteArrayOutputStream();
        content.writeTo(expected);
        try {
            folder.store().get(key, 0, content.sizeBytes() + 1, found);
        } catch (StoreException e) {
            if (!Loss.isCause(e)) {
                throw e;
            }
            return false;
        }
        if (!Arrays.equals(expected.toByteArray(), found.toByteArray())) {
            findings.accept(BackupFinding.warning(key, "the text of " + key + " has changed, which does no harm"));
        }
        return true;
    }

    /// Reads the checkpoints, newest first. The newest sound one names the earlier ones that should exist.
    ///
    /// @param keys the checkpoint keys from one listing
    /// @param unread selects the checkpoints to skip; the newest sound one is always read
    void checkCheckpoints(List<CheckpointKey> keys, Predicate<CheckpointKey> unread) throws IOException {
        boolean compared = false;
        for (var key : keys.reversed()) {
            if (compared && unread.test(key)) {
                continue;
            }
            var checkpoint = folder.read(key, note -> findings.accept(BackupFinding.problem(key.text(), note)));
            if (checkpoint.isPresent() && !compared) {
                compared = true;
                var missing = new LinkedHashSet<>(checkpoint.get().body().getKeptList());
                keys.forEach(listed -> missing.remove(listed.text()));
                missing.forEach(lost -> findings.accept(BackupFinding.warning(
                        lost, "the checkpoint " + lost + " is missing, so its time cannot be restored")));
            }
        }
    }

    void checkDelays(CheckpointDelays delays, boolean reads) throws IOException {
        var chunks = new DelayChunks(folder);
        var unlisted = chunks.unlisted(DelayChunks.of(delays));
        for (var chunk : DelayChunks.of(delays)) {
            if (unlisted.contains(chunk) || (reads && chunks.read(chunk).isEmpty())) {
                findings.accept(BackupFinding.problem(
                        chunk.getKey(),
                        "the object " + chunk.getKey() + " with delayed jobs is missing or damaged;"
                                + " a running cluster uploads the waiting ones again once the object is gone"));
            }
        }
    }

    /// Checks the registry's copy that a checkpoint names, and the changes after it, which a restore takes too.
    ///
    /// @param withLater false if the checkpoint was chosen by its time
    void checkSchemas(String named, boolean withLater, boolean reads) throws IOException {
        var listed = folder.schemas().keys();
        var needed = new TreeSet<>(named.isEmpty() ? List.<String>of() : SchemaCopies.partsUpTo(named));
        if (withLater && !listed.isEmpty()) {
            needed.addAll(SchemaCopies.partsUpTo(listed.last()));
        }
        for (var key : needed) {
            var problem = reads
                    ? folder.schemas().check(key)
                    : Optional.of(SchemaCopies.missing(key)).filter(_ -> !listed.contains(key));
            problem.ifPresent(text -> findings.accept(BackupFinding.problem(
                    key, text + "; a running cluster uploads its registry again once the object is gone")));
        }
    }
}
