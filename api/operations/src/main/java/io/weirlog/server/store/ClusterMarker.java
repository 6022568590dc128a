package io.weirlog.server.store;

import io.weirlog.log.store.ObjectStore;
import io.weirlog.log.store.StoreException;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.server.Uuids;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Verifies that a broker's store is the one that the rest of its cluster uses.
///
/// The first broker writes the object `<cluster id>.<random>/cluster`, and then claims that folder in the metadata. No
/// marker is written after the claim. So an unshared folder, a missing mount and another cluster's bucket all lack it.
/// The random part separates clusters with the same id, such as one that lost its disks and its successor.
public final class ClusterMarker {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterMarker.class);
    private static final Duration PROBE_INTERVAL = Duration.ofMinutes(1);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

    private final ObjectStore store;
    private final String clusterId;
    private final Supplier<MetadataImage> image;
    private final MetadataClient metadata;
    private final InstantSource clock;
    private final String candidate;
    private volatile boolean found;
    private volatile Optional<StoreFailure> failure = Optional.empty();

    // Only the thread that calls tick uses these two fields.
    private boolean candidateMayExist;
    private Instant probed = Instant.EPOCH;

    public ClusterMarker(
            ObjectStore store,
            String clusterId,
            Supplier<MetadataImage> image,
            MetadataClient metadata,
            InstantSource clock) {
        this.store = store;
        this.clusterId = clusterId;
        this.image = image;
        this.metadata = metadata;
        this.clock = clock;
        candidate = folderName(clusterId, UUID.randomUUID());
    }

    public static String folderName(String clusterId, UUID unique) {
        return clusterId + "." + HexFormat.of().toHexDigits(unique.getLeastSignificantBits(), 10);
    }

    public static void put(ObjectStore store, String folder, String clusterId) throws IOException {
        store.put(key(folder), content(clusterId));
    }

    public static ObjectStore.Body content(String clusterId) {
        return OwnerNotes.text("This folder is the archive of the Weirlog cluster " + clusterId + ".");
    }

    public static boolean exists(ObjectStore store, String folder) throws IOException {
        try {
            store.get(key(folder), 0, 1, OutputStream.nullOutputStream());
            return true;
        } catch (StoreException e) {
            if (e.kind() != StoreException.Kind.MISSING) {
                throw e;
            }
            return false;
        }
    }

    public static String key(String prefix) {
        return prefix + "/cluster";
    }

    /// Claims a folder or looks for the marker, if that is due. It blocks, and one thread calls it.
    public void tick() {
        var interval = found ? PROBE_INTERVAL : RETRY_INTERVAL;
        if (Duration.between(probed, clock.instant()).abs().compareTo(interval) < 0) {
            return;
        }
        try {
            if (image.get().archivePrefix().isEmpty()) {
                claim();
            }
            deleteLostCandidate();
            verify();
        } catch (IOException | RuntimeException e) {
            failed(e);
        }
        probed = clock.instant();
    }

    private void claim() throws IOException {
        candidateMayExist = true;
        put(store, candidate, clusterId);
        var _ = metadata.propose(
                        new MetadataCommand.AlterArchive(Uuids.newRequestId(), new ArchiveRequest.Claim(candidate)))
                .join();
    }

    private void deleteLostCandidate() throws IOException {
        var claimed = image.get().archivePrefix();
        if (candidateMayExist && claimed.isPresent()) {
            candidateMayExist = false;
            if (!claimed.get().equals(candidate)) {
                store.delete(key(candidate));
            }
        }
    }

    /// Returns whether the latest request for the marker succeeded.
    public boolean isFound() {
        return found;
    }

    public String folder() throws StoreException {
        return image.get()
                .archivePrefix()
                .orElseThrow(() -> new StoreException(
                        StoreException.Kind.RETRIABLE, "the cluster has not claimed a folder in the store yet"));
    }

    /// Whether the current metadata let the checkpoints and records of a folder expire.
    boolean allowsExpiry(String folder) {
        var now = image.get();
        return !now.isRecovering() && now.state().archives().sweptPrefixes().contains(folder);
    }

    /// Reads the marker, and fails unless it exists.
    public void verify() throws IOException {
        var folder = folder();
        try {
            if (!exists(store, folder)) {
                throw new StoreException(
                        StoreException.Kind.REFUSED,
                        "the store lacks this cluster's marker " + key(folder) + ": " + causeOfAbsence(folder));
            }
        } catch (StoreException e) {
            throw failed(e);
        }
        succeeded();
    }

    /// Fails unless the store has the marker, or the note of a successor in its place.
    void verifyForReading() throws IOException {
        try {
            verify();
        } catch (StoreException e) {
            if (e.kind() != StoreException.Kind.REFUSED
                    || OwnerNotes.read(store, folder()).successor().isEmpty()) {
                throw e;
            }
        }
    }

    private String causeOfAbsence(String folder) throws IOException {
        if (store.list(folder + "/", Optional.empty()).folders().isEmpty()) {
            return "all brokers need the same bucket or shared folder, and this one "
                    + (store.list("", Optional.empty()).folders().isEmpty()
                            ? "is empty"
                            : "has nothing of this cluster");
        }
        return OwnerNotes.read(store, folder)
                .successor()
                .map(name -> "the cluster " + name + " has adopted the folder")
                .orElse("the folder has other objects, so it is an incomplete copy, or the marker was deleted");
    }

    private synchronized void succeeded() {
        if (!found) {
            LOG.info(
                    "the archive's store works, with the folder {}",
                    image.get().archivePrefix().orElse(""));
        }
        found = true;
        failure = Optional.empty();
    }

    private synchronized <E extends Exception> E failed(E cause) {
        if (failure.isEmpty() && !Thread.currentThread().isInterrupted()) {
            LOG.warn("the archive's store cannot be used, so records stay on the local disks: {}", cause.getMessage());
        }
        found = false;
        failure = Optional.of(StoreFailure.after(failure, cause, clock.instant()));
        return cause;
    }

    public Optional<StoreFailure> failure() {
        return failure;
    }
}
