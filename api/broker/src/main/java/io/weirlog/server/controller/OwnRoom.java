package io.weirlog.server.controller;

import io.weirlog.common.BrokerId;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.Holder;
import io.weirlog.memory.Ledger;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.image.NodeRoom;
import io.weirlog.server.Uuids;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// Charges a node's image to its heap account, and keeps the node's room registered (ADR 121). Subscribe it once the
/// node has registered. As long as the metadata lack the room, the node itself refuses what it cannot hold.
public final class OwnRoom implements MetadataListener {
    private static final long REPLICA_BYTES = 10_000;
    /// This part of the heap and of the files stays free, so that an operator can still connect to a full node.
    private static final int RESERVE_DIVISOR = 64;
    private static final long RETRY_MILLIS = 1_000;

    private final BrokerId self;
    private final Ledger heap;
    private final NodeRoom room;
    private final MetadataFeed feed;
    private final MetadataClient client;
    private final ScheduledExecutorService timers;
    private final AtomicBoolean isRegistering = new AtomicBoolean();

    public OwnRoom(
            BrokerId self,
            HeapAccount account,
            MetadataFeed feed,
            MetadataClient client,
            ScheduledExecutorService timers) {
        this.self = self;
        this.heap = account.heap();
        this.room = new NodeRoom(available(heap), REPLICA_BYTES, available(account.files()));
        this.feed = feed;
        this.client = client;
        this.timers = timers;
    }

    private static long available(Ledger ledger) {
        return Math.max(0, ledger.room() - ledger.room() / RESERVE_DIVISOR - ledger.used(Holder.NODE));
    }

    @Override
    public void onSnapshot(MetadataImage image) {
        heap.charge(Holder.METADATA, image.state().heapBytes() - heap.used(Holder.METADATA));
        if (isDue(image) && isRegistering.compareAndSet(false, true)) {
            registerAfter(0);
        }
    }

    private boolean isDue(MetadataImage image) {
        return image.state().has(Feature.NODE_ROOM) && image.state().isRegistered(self) && !isKnownIn(image);
    }

    private boolean isKnownIn(MetadataImage image) {
        return room.equals(image.state().rooms().get(self));
    }

    private void registerAfter(long millis) {
        try {
            var _ = timers.schedule(this::register, millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            // The node stops.
        }
    }

    private void register() {
        // Clear the flag before the look, or a change in between could go unnoticed.
        isRegistering.set(false);
        if (isDue(feed.image()) && isRegistering.compareAndSet(false, true)) {
            var _ = client.propose(new MetadataCommand.RegisterRoom(Uuids.newRequestId(), self, room))
                    .whenComplete((_, _) -> registerAfter(RETRY_MILLIS));
        }
    }

    /// Returns a client that proposes a command only if [#refusal] has nothing against it.
    public MetadataClient guarding(MetadataClient requests) {
        return command -> refusal(command)
                .<CompletableFuture<MetadataReply>>map(CompletableFuture::completedFuture)
                .orElseGet(() -> requests.propose(command));
    }

    /// Returns the refusal of a command whose result this node cannot hold, unless the state machine checks that.
    public Optional<MetadataReply.Rejected> refusal(MetadataCommand command) {
        var image = feed.image();
        if (!mayAddReplicas(command) || isKnownIn(image)) {
            return Optional.empty();
        }
        var state = image.state();
        var events = MetadataMachine.apply(state, state.index() + 1, command).events();
        return state.room().ofOnly(self, room).refusal(events);
    }

    private static boolean mayAddReplicas(MetadataCommand command) {
        return command instanceof MetadataCommand.CreateTopic
                || command instanceof MetadataCommand.CreateTopics
                || command instanceof MetadataCommand.CreatePartitions
                || command instanceof MetadataCommand.AlterReassignments
                || command instanceof MetadataCommand.AlterArchive(var _, ArchiveRequest.RestoreTopic _)
                || command instanceof MetadataCommand.AlterArchive(var _, ArchiveRequest.UndeleteTopic _)
                || command instanceof MetadataCommand.AlterTrash(var _, TrashRequest.BeginRestore _);
    }
}
