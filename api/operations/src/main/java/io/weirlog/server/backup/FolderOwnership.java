package io.weirlog.server.backup;

import io.weirlog.common.BrokerId;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.log.store.StoreException;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.HistoryPosition;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.store.ClusterMarker;
import io.weirlog.server.store.OwnerNotes;
import io.weirlog.server.store.StoreFailure;
import io.weirlog.v1.BrokerArchiveStatus;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides whether this broker's history of the metadata owns the cluster's folder (A8, ADR 41). Thread-safe.
///
/// A broker writes a note with its position before its first write in each era. So an older copy of the cluster finds a
/// position that it will never have, however far its index advances. Once another owner is detected, that verdict is
/// permanent.
public final class FolderOwnership {
    private static final Logger LOG = LoggerFactory.getLogger(FolderOwnership.class);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);
    private static final long WAIT_SECONDS_MAX = 30;

    /// Limits [#isStarting], because followers wait for it and a store may hang.
    private static final Duration FIRST_CHECK_MAX = Duration.ofSeconds(30);

    /// @param store the store without ownership checks
    /// @param caughtUp completes once `image` has all committed metadata
    public record Ports(
            ObjectStore store,
            ClusterMarker marker,
            Supplier<MetadataImage> image,
            Supplier<CompletableFuture<Void>> caughtUp,
            InstantSource clock) {}

    /// The folder and the metadata era for which a confirmation of ownership is valid.
    private record Tenure(Optional<String> folder, Optional<Long> era) {
        static Tenure of(MetadataImage image) {
            return new Tenure(image.archivePrefix(), image.position().map(HistoryPosition::era));
        }
    }

    private record Taken(String folder, StoreFailure cause) {}

    private final Ports ports;
    private final BrokerId self;
    private final Duration keep;
    private final Duration interval;

    /// Threads share a running check, because it may hold a whole checkpoint in the heap.
    private final AtomicReference<Optional<CompletableFuture<Void>>> running = new AtomicReference<>(Optional.empty());

    private volatile Optional<Tenure> confirmed = Optional.empty();
    private volatile Optional<Taken> taken = Optional.empty();
    private volatile Optional<StoreFailure> failure = Optional.empty();
    private volatile Map<BrokerId, Long> keeps = Map.of();
    private volatile Instant checked = Instant.EPOCH;
    private volatile Optional<Instant> firstTick = Optional.empty();

    /// The folder whose newest checkpoint has been compared. A history that begins later is found by its notes.
    private volatile String compared = "";

    /// @param interval the time between two checks
    public FolderOwnership(Ports ports, BrokerId self, Duration keep, Duration interval) {
        this.ports = ports;
        this.self = self;
        this.keep = keep;
        this.interval = interval;
    }

    /// Whether the latest check has confirmed the current folder. It does not block.
    public boolean isOwner() {
        return ports.marker().isFound()
                && confirmed.equals(Optional.of(Tenure.of(ports.image().get())));
    }

    /// Whether the first check has yet to succeed, fail or become overdue. It does not block.
    public boolean isStarting() {
        var now = ports.clock().instant();
        return checked.equals(Instant.EPOCH)
                && Duration.between(firstTick.orElse(now), now).abs().compareTo(FIRST_CHECK_MAX) < 0;
    }

    /// Returns why the current folder belongs to a successor or to another history.
    public Optional<StoreFailure> conflict() {
        var folder = ports.image().get().archivePrefix().orElse("");
        return taken.filter(found -> found.folder().equals(folder)).map(Taken::cause);
    }

    public Optional<StoreFailure> failure() {
        return conflict().or(ports.marker()::failure).or(() -> failure);
    }

    /// Returns the longest `archive.keep.ms` of all registered brokers, also of stopped ones, as of the latest check.
    public long keepMillis() {
        return keeps.values().stream().reduce(keep.toMillis(), Math::max);
    }

    /// Returns the parts of the broker's status that concern the folder.
    public BrokerArchiveStatus status() {
        var status = BrokerArchiveStatus.newBuilder().setFolderTaken(conflict().isPresent());
        if (keepMillis() > keep.toMillis()) {
            status.setLongerKeep(ProtoTimes.duration(keepMillis()));
        }
        return status.build();
    }

    /// Checks the marker and the owner if that is due. It blocks.
    public void tick() {
        if (firstTick.isEmpty()) {
            firstTick = Optional.of(ports.clock().instant());
        }
        if (conflict().isPresent()) {
            return;
        }
        ports.marker().tick();
        var age = Duration.between(checked, ports.clock().instant()).abs();
        boolean isDue =
                age.compareTo(interval) >= 0 || (failure.isEmpty() ? !isOwner() : age.compareTo(RETRY_INTERVAL) >= 0);
        if (isDue && ports.image().get().archivePrefix().isPresent()) {
            try {
                refresh();
            } catch (IOException e) {
                LOG.debug("the owner of the archive's folder is unknown", e);
            }
        }
    }

    /// Fails unless this broker may write and delete. It blocks for a check if none has confirmed that.
    public void require() throws IOException {
        if (!isOwner()) {
            check();
        }
    }

    /// Checks the folder's owner in the store, and fails unless this broker may write and delete.
    public void check() throws IOException {
        refresh();
        var conflict = conflict();
        if (conflict.isPresent()) {
            throw new StoreException(StoreException.Kind.REFUSED, conflict.get().message());
        }
        if (!isOwner()) {
            throw new StoreException(
                    StoreException.Kind.RETRIABLE,
                    "the metadata or the store changed during the check of the folder's owner");
        }
    }

    /// Blocks until this broker has all committed metadata, and fails if the controllers cannot confirm that.
    public void catchUp() throws IOException {
        await(ports.caughtUp().get(), "the controllers");
    }

    public ObjectStore unguardedStore() {
        return ports.store();
    }

    /// Brings [#conflict] up to date.
    public void refresh() throws IOException {
        var mine = new CompletableFuture<Void>();
        var shared = running.getAndUpdate(other -> other.or(() -> Optional.of(mine)));
        if (shared.isPresent()) {
            await(shared.get(), "the store");
            return;
        }
        try {
            if (conflict().isEmpty()) {
                examine();
            }
            failure = Optional.empty();
        } catch (IOException | RuntimeException e) {
            confirmed = Optional.empty();
            failure = Optional.of(StoreFailure.after(failure, e, ports.clock().instant()));
            mine.completeExceptionally(e);
            throw e;
        } finally {
            checked = ports.clock().instant();
            running.set(Optional.empty());
            mine.complete(null);
        }
    }

    private void examine() throws IOException {
        var folder = new BackupFolder(ports.store(), ports.marker().folder());
        var found = OwnerNotes.read(ports.store(), folder.name());
        if (found.successor().isPresent()) {
            lose(
                    folder,
                    "the cluster " + found.successor().get() + " has adopted the folder " + folder.name()
                            + ", so this one neither uploads nor deletes. Shut this cluster down, or give it a new folder with `weirlog archive resume`");
        } else if (isOtherHistory(folder, found)) {
            lose(
                    folder,
                    "another history of this cluster has written to the folder " + folder.name()
                            + ", so this one neither uploads nor deletes. Take a new folder with `weirlog archive resume`, and add --newer-heads to continue after that history's records");
        } else {
            compared = folder.name();
            confirm(folder.name(), found);
        }
    }

    private boolean isOtherHistory(BackupFolder folder, OwnerNotes found) throws IOException {
        if (!isOwner()) {
            // Verify the marker, because a wrong store would also have no notes and no checkpoints.
            ports.marker().verify();
        }
        var keys = compared.equals(folder.name()) ? List.<CheckpointKey>of() : folder.checkpoints();
        var containsAll = StoredHistory.containment(folder, keys, found);
        if (containsAll.test(ports.image().get())) {
            return false;
        }
        // This broker may simply lag behind the writer.
        catchUp();
        return !containsAll.test(ports.image().get());
    }

    private void lose(BackupFolder folder, String cause) {
        LOG.error("{}", cause);
        confirmed = Optional.empty();
        taken = Optional.of(
                new Taken(folder.name(), new StoreFailure(cause, ports.clock().instant())));
    }

    private void confirm(String folder, OwnerNotes found) throws IOException {
        if (found.writers().stream()
                .anyMatch(note -> ports.image().get().broker(note.broker()).isEmpty())) {
            // This broker may simply have missed a registration.
            catchUp();
        }
        var image = ports.image().get();
        var note = OwnerNotes.Writer.of(folder, self, keep.toMillis(), image.position());
        if (found.writers().stream().noneMatch(note::isEquivalentTo)) {
            ports.marker().verify();
            note.put(ports.store());
        }
        keeps = found.keepsAfter(keeps, image);
        confirmed = Optional.of(new Tenure(Optional.of(folder), Tenure.of(image).era()));
        try {
            for (var old : found.outdated(note, image)) {
                ports.store().delete(old.key());
            }
        } catch (StoreException e) {
            LOG.debug("an outdated note stays until the next check", e);
        }
    }

    private static void await(CompletableFuture<Void> answer, String from) throws IOException {
        try {
            answer.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(StoreException.Kind.RETRIABLE, "the broker stops", e);
        } catch (ExecutionException | TimeoutException e) {
            throw e.getCause() instanceof StoreException cause
                    ? cause
                    : new StoreException(StoreException.Kind.RETRIABLE, from + " did not answer", e);
        }
    }

    InstantSource clock() {
        return ports.clock();
    }
}
