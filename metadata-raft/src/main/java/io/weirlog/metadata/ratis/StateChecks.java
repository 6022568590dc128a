package io.weirlog.metadata.ratis;

import io.weirlog.metadata.StateDivergedException;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataCommand.CheckState;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.command.StateHash;
import io.weirlog.metadata.core.MetadataState;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Compares the voters' states through the log (M2).
///
/// The active controller proposes a check at a fixed interval of entries. Each voter hashes its state at that entry,
/// and the active controller proposes a second check that carries its own hash. A voter with a different hash cannot
/// know which of the two has diverged, so it stops, and a minority can never commit anything. States are immutable, so
/// hashing runs off the applying thread.
final class StateChecks implements AutoCloseable {
    private static final int KEPT_MAX = 8;
    private static final int CLOSE_SECONDS_MAX = 5;

    private final long everyEntries;
    private final BooleanSupplier active;
    private final Consumer<byte[]> proposer;
    private final Consumer<StateDivergedException> diverged;
    /// Discards tasks after it is closed. Entries are still applied while the node stops, and an exception there would
    /// block Ratis' shutdown.
    private final ExecutorService hasher = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("metadata-state-check").factory(),
            new ThreadPoolExecutor.DiscardPolicy());
    /// Touched by the hasher's thread only.
    private final TreeMap<Long, String> ownHashes = new TreeMap<>();
    /// Touched by the applying thread only.
    private long entriesSinceCheck;

    /// @param proposer hands a command to the log; whether it gets there does not matter
    /// @param diverged is called on the hasher's thread when the hashes differ
    StateChecks(
            long everyEntries,
            BooleanSupplier active,
            Consumer<byte[]> proposer,
            Consumer<StateDivergedException> diverged) {
        this.everyEntries = everyEntries;
        this.active = active;
        this.proposer = proposer;
        this.diverged = diverged;
    }

    /// The applying thread must call this for each applied command.
    ///
    /// @param state the state after the command
    void applied(long index, MetadataCommand command, MetadataState state) {
        if (command instanceof CheckState check) {
            entriesSinceCheck = 0;
            hasher.execute(() -> check(check.earlier(), index, state));
        } else {
            entriesSinceCheck++;
            if (entriesSinceCheck >= everyEntries && active.getAsBoolean()) {
                entriesSinceCheck = 0;
                // Submitting to Ratis waits for other threads, which the applying thread must not do.
                hasher.execute(() -> propose(Optional.empty()));
            }
        }
    }

    private void check(Optional<StateHash> earlier, long index, MetadataState state) {
        if (earlier.isPresent()) {
            compare(earlier.get());
            return;
        }
        var hash = SnapshotCodec.hash(state);
        ownHashes.put(index, hash);
        while (ownHashes.size() > KEPT_MAX) {
            ownHashes.pollFirstEntry();
        }
        if (active.getAsBoolean()) {
            propose(Optional.of(new StateHash(index, hash)));
        }
    }

    /// Ignores a check for which this voter has no hash, such as one from before its snapshot. A voter that received
    /// another voter's snapshot has that voter's state, so there is no divergence left to find.
    private void compare(StateHash proposed) {
        var own = ownHashes.get(proposed.index());
        if (own != null && !own.equals(proposed.hash())) {
            diverged.accept(new StateDivergedException(proposed.index(), own, proposed.hash()));
        }
    }

    private void propose(Optional<StateHash> earlier) {
        proposer.accept(CommandCodec.encode(new CheckState(new RequestId(UUID.randomUUID()), earlier)));
    }

    @Override
    public void close() {
        hasher.shutdownNow();
        try {
            hasher.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
