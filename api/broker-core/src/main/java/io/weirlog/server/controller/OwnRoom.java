package io.weirlog.server.controller;

import io.weirlog.common.BrokerId;
import io.weirlog.log.LogRoom;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.Holder;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.image.NodeRoom;
import io.weirlog.replication.HostedPartitions;
import io.weirlog.server.Timers;
import io.weirlog.server.Uuids;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Charges a node's image to its heap account, and keeps the node's room registered (ADR 121). Subscribe it once the
/// node has registered. While the metadata lack its present room, the node itself refuses what it cannot hold.
public final class OwnRoom implements MetadataListener {
    private static final long REPLICA_BYTES = HostedPartitions.REPLICA_BYTES + LogRoom.LOG_BYTES;
    /// The holders that a new replica cannot displace.
    private static final List<Holder> OTHERS =
            List.of(Holder.SEGMENTS, Holder.GROUPS, Holder.TRANSACTIONS, Holder.QUEUES, Holder.SCHEMAS);
    /// Their use is registered again only when it has changed by this part of the room.
    private static final int TOLERANCE_DIVISOR = 128;
    /// This part of the files stays free, so that an operator can still connect to a full node.
    private static final int FILES_RESERVE_DIVISOR = 64;

    private static final long RETRY_MILLIS = 1_000;
    private static final long LOOK_MILLIS = 250;
    /// Other brokers get this long to close the logs of a deleted topic, and to register their room.
    private static final long OTHERS_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long SETTLING_STEP_MILLIS = 50;
    private static final long SETTLING_MILLIS_MAX = 5_000;

    private final BrokerId self;
    private final HeapAccount account;
    private final MetadataFeed feed;
    private final MetadataClient client;
    private final ScheduledExecutorService timers;
    private final AtomicBoolean isRegistering = new AtomicBoolean();
    /// The partitions of the last image that this listener has got.
    private volatile int partitions;

    private volatile long othersKnowNanos = System.nanoTime();

    public OwnRoom(
            BrokerId self,
            HeapAccount account,
            MetadataFeed feed,
            MetadataClient client,
            ScheduledExecutorService timers) {
        this.self = self;
        this.account = account;
        this.feed = feed;
        this.client = client;
        this.timers = timers;
    }

    /// Returns the present room of the node with this account.
    public static NodeRoom of(HeapAccount account) {
        var heap = account.heap();
        var files = account.files();
        long heapBytes = Math.max(0, new LogRoom(account).growthBytesMax() - heap.used(Holder.NODE));
        return new NodeRoom(
                heapBytes,
                REPLICA_BYTES,
                Math.max(0, files.room() - files.room() / FILES_RESERVE_DIVISOR - files.used(Holder.NODE)),
                Math.clamp(OTHERS.stream().mapToLong(heap::used).sum(), 0, heapBytes));
    }

    @Override
    public void onSnapshot(MetadataImage image) {
        var heap = account.heap();
        heap.charge(Holder.METADATA, image.state().heapBytes() - heap.used(Holder.METADATA));
        if (image.partitionCount() < partitions) {
            othersKnowNanos = System.nanoTime() + OTHERS_NANOS;
        }
        partitions = image.partitionCount();
        registerIfDue(image);
    }

    private void registerIfDue(MetadataImage image) {
        if ((isDue(image) || mayFall(image.state().rooms().get(self))) && isRegistering.compareAndSet(false, true)) {
            Timers.trySchedule(timers, 0, this::register);
        }
    }

    private boolean isDue(MetadataImage image) {
        return image.state().isRegistered(self) && !isKnownIn(image);
    }

    private boolean isKnownIn(MetadataImage image) {
        var known = image.state().rooms().get(self);
        var now = of(account);
        return known != null
                && known.equals(now.withOtherBytes(known.otherBytes()))
                && Math.abs(known.otherBytes() - now.otherBytes()) <= now.heapBytes() / TOLERANCE_DIVISOR;
    }

    private void register() {
        // Clear the flag before the look, or a change in between could go unnoticed.
        isRegistering.set(false);
        var image = feed.image();
        if (isDue(image) && isRegistering.compareAndSet(false, true)) {
            var _ = propose()
                    .whenComplete((_, failure) ->
                            Timers.trySchedule(timers, failure == null ? LOOK_MILLIS : RETRY_MILLIS, this::register));
        } else if (mayFall(image.state().rooms().get(self)) && isRegistering.compareAndSet(false, true)) {
            Timers.trySchedule(timers, LOOK_MILLIS, this::register);
        }
    }

    /// Groups and segments go without a change of the metadata, so a node that has registered many keeps looking.
    private static boolean mayFall(@Nullable NodeRoom known) {
        return known != null && known.otherBytes() > known.heapBytes() / TOLERANCE_DIVISOR;
    }

    private CompletableFuture<MetadataReply> propose() {
        return client.propose(new MetadataCommand.RegisterRoom(Uuids.newRequestId(), self, of(account)));
    }

    /// Completes once this node's account and its image show the room that deletions have freed, or after five seconds.
    /// Without deletions it completes at once. It never fails, and its callbacks must not block.
    public CompletableFuture<Void> settled() {
        var settled = new CompletableFuture<Void>();
        settle(settled);
        return settled.completeOnTimeout(null, SETTLING_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }

    private void settle(CompletableFuture<Void> settled) {
        var image = feed.image();
        var known = image.state().rooms().get(self);
        if (settled.isDone()) {
            return;
        }
        if (isDeleting(image)) {
            Timers.trySchedule(timers, SETTLING_STEP_MILLIS, () -> settle(settled));
        } else if (isDue(image) || (known != null && of(account).otherBytes() < known.otherBytes())) {
            var _ = propose().whenComplete((_, _) -> settled.complete(null));
        } else {
            settled.complete(null);
        }
    }

    /// Whether deleted replicas still take this node's heap, or may still count in the room of another.
    private boolean isDeleting(MetadataImage image) {
        var state = image.state();
        boolean isRecent = image.partitionCount() < partitions || System.nanoTime() - othersKnowNanos < 0;
        return account.heap().used(Holder.REPLICAS) > state.replicaCount(self) * REPLICA_BYTES
                || (isRecent
                        && state.rooms().entrySet().stream()
                                .anyMatch(node -> !node.getKey().equals(self) && mayFall(node.getValue())));
    }

    /// Returns a client that proposes a command only if [#refusal] has nothing against it. A command that finds no
    /// room first waits until the room has [#settled], so that it can follow a deletion at once.
    ///
    /// @param executor resumes the commands that have waited
    public MetadataClient guarding(MetadataClient requests, Executor executor) {
        return command -> lacksRoom(command)
                ? settled()
                        .thenComposeAsync(
                                _ -> refusal(command)
                                        .<CompletableFuture<MetadataReply>>map(CompletableFuture::completedFuture)
                                        .orElseGet(() -> requests.propose(command)),
                                executor)
                : requests.propose(command);
    }

    private boolean lacksRoom(MetadataCommand command) {
        if (!mayAddReplicas(command)) {
            return false;
        }
        var image = feed.image();
        var applied = MetadataMachine.apply(image.state(), image.index() + 1, command);
        return (applied.reply() instanceof MetadataReply.Rejected rejected && rejected.reason() == RejectReason.NO_ROOM)
                || refusal(image, applied.events()).isPresent();
    }

    /// Returns the refusal of a command whose result this node cannot hold.
    public Optional<MetadataReply.Rejected> refusal(MetadataCommand command) {
        var image = feed.image();
        return mayAddReplicas(command)
                ? refusal(
                        image,
                        MetadataMachine.apply(image.state(), image.index() + 1, command)
                                .events())
                : Optional.empty();
    }

    private Optional<MetadataReply.Rejected> refusal(MetadataImage image, List<MetadataEvent> events) {
        // This refusal changes no metadata. With the present room, the state machine can place a retry elsewhere.
        registerIfDue(image);
        var own = image.state().room().ofOnly(self, of(account));
        var refusal = isKnownIn(image) ? Optional.<MetadataReply.Rejected>empty() : own.refusal(events);
        return refusal.or(() -> lackOfHeap(own.addedBytes(self, REPLICA_BYTES, events)));
    }

    /// The registered room omits producers and connections. While they fill the heap, new logs would stay offline.
    private Optional<MetadataReply.Rejected> lackOfHeap(long bytes) {
        var heap = account.heap();
        return bytes <= heap.free()
                ? Optional.empty()
                : Optional.of(new MetadataReply.Rejected(
                        RejectReason.NO_ROOM, "node " + self + " has no room for more replicas: " + heap.advice()));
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
