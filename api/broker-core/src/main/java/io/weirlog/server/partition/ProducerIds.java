package io.weirlog.server.partition;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Futures;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataUnavailableException;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.server.Uuids;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.security.ProducerOwners;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Hands out producer ids that are unique in the cluster. The controller allocates them in blocks. The next block is
/// requested before the current one runs out, so callers rarely wait. Thread-safe: the lock covers only the
/// bookkeeping.
public final class ProducerIds {
    private static final Logger LOG = LoggerFactory.getLogger(ProducerIds.class);
    private static final int WAITERS_MAX = 10_000;
    /// The next block is requested when fewer ids than this are left.
    private static final int IDS_LOW = 250;

    private final BrokerId self;
    private final MetadataClient metadata;
    private final LongSupplier skippedIndexes;
    private final boolean owned;
    private final Deque<CompletableFuture<Long>> waiters = new ArrayDeque<>();
    private final Deque<Block> blocks = new ArrayDeque<>();
    private boolean asking;
    private Optional<BrokerEpoch> epoch = Optional.empty();

    /// The unused part of a block, with at least one id.
    ///
    /// @param index the metadata index at which the block was allocated
    private record Block(long first, long end, long index) {}

    /// Signals that no producer id is available right now.
    public static final class NoneLeftException extends RuntimeException {
        private static final long serialVersionUID = 1;

        NoneLeftException(String message) {
            super(message);
        }
    }

    /// @param skippedIndexes the number of metadata indexes that recoveries have skipped
    /// @param owned whether ids carry the mark of their owner: unless `auth.mode` is off
    public ProducerIds(BrokerId self, MetadataClient metadata, LongSupplier skippedIndexes, boolean owned) {
        this.skippedIndexes = skippedIndexes;
        this.owned = owned;
        this.self = self;
        this.metadata = metadata;
    }

    /// Enables allocation once the broker is registered. It requests the first block immediately, so that new
    /// producers are served even if the controllers become unavailable.
    public void registered(BrokerEpoch registered) {
        synchronized (this) {
            epoch = Optional.of(registered);
            if (asking) {
                return;
            }
            asking = true;
        }
        ask();
    }

    /// As [#next()]. Only this client's user may write with the id.
    public CompletableFuture<Long> nextFor(ClientIdentity client) {
        return owned ? next().thenApply(number -> ProducerOwners.ofClient(number, client)) : next();
    }

    /// As [#next()]. Only transactions may write with the id.
    public CompletableFuture<Long> nextForTransactions() {
        return owned ? next().thenApply(ProducerOwners::ofTransactions) : next();
    }

    /// Allocates an id without an owner. Fails with [NoneLeftException] if the controller grants no new block in time,
    /// or if too many callers are waiting.
    public CompletableFuture<Long> next() {
        var result = new CompletableFuture<Long>();
        var asks = false;
        synchronized (this) {
            if (epoch.isEmpty() || waiters.size() >= WAITERS_MAX) {
                result.completeExceptionally(new NoneLeftException(
                        epoch.isEmpty()
                                ? "the broker is not registered yet"
                                : waiters.size() + " producers wait already"));
                return result;
            }
            // Drop blocks from before a recovery: the lost metadata may have allocated the same ids (M5).
            blocks.removeIf(block -> block.index() < skippedIndexes.getAsLong());
            waiters.add(result);
            asks = !asking && left() < IDS_LOW + waiters.size();
            asking |= asks;
        }
        serve();
        if (asks) {
            ask();
        }
        return result;
    }

    private long left() {
        return blocks.stream().mapToLong(block -> block.end() - block.first()).sum();
    }

    private void serve() {
        List<Runnable> answers = new ArrayList<>();
        synchronized (this) {
            while (!waiters.isEmpty() && !blocks.isEmpty()) {
                var waiter = waiters.remove();
                var block = blocks.remove();
                if (block.first() + 1 < block.end()) {
                    blocks.addFirst(new Block(block.first() + 1, block.end(), block.index()));
                }
                answers.add(() -> waiter.complete(block.first()));
            }
        }
        answers.forEach(Runnable::run);
    }

    private void ask() {
        var command = new MetadataCommand.AllocateProducerIds(Uuids.newRequestId(), self, registration());
        var _ = metadata.propose(command).whenComplete(this::answered);
    }

    private synchronized BrokerEpoch registration() {
        return epoch.orElseThrow();
    }

    private void answered(@Nullable MetadataReply reply, @Nullable Throwable failure) {
        List<CompletableFuture<Long>> disappointed = new ArrayList<>();
        var asksAgain = false;
        synchronized (this) {
            asking = false;
            if (reply instanceof MetadataReply.ProducerIdsAllocated(var first, var count, var index)) {
                blocks.add(new Block(first, first + count, index));
                asksAgain = left() < waiters.size();
                asking = asksAgain;
            } else {
                disappointed.addAll(waiters);
                waiters.clear();
            }
        }
        if (!(reply instanceof MetadataReply.ProducerIdsAllocated)) {
            var why = why(reply, failure);
            if (!disappointed.isEmpty()) {
                LOG.warn("no block of producer ids, for which {} wait: {}", disappointed.size(), why);
            }
            disappointed.forEach(waiter -> waiter.completeExceptionally(new NoneLeftException(why)));
        }
        serve();
        if (asksAgain) {
            ask();
        }
    }

    private static String why(@Nullable MetadataReply reply, @Nullable Throwable failure) {
        if (reply instanceof MetadataReply.Rejected(var _, var message)) {
            return message;
        }
        var cause = failure == null ? null : Futures.cause(failure);
        return cause instanceof MetadataUnavailableException unavailable
                ? String.valueOf(unavailable.getMessage())
                : "an unexpected answer: " + (cause == null ? reply : cause);
    }
}
