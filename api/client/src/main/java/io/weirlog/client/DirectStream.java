package io.weirlog.client;

import io.weirlog.v1.Assign;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ExplicitPartition;
import io.weirlog.v1.ExplicitPartitions;
import io.weirlog.v1.Resume;
import io.weirlog.v1.Routing;
import io.weirlog.v1.Unassign;
import io.weirlog.wire.Framed;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;

/// Reads some of a consumer's partitions from one broker. It retries nothing and never seeks. Only [#close] may be
/// called from outside the consumer's thread.
///
/// Each [#add] gets a new assignment number from the broker, which sets apart the messages about earlier positions.
final class DirectStream implements ReconnectingStream.Owner {
    private final Address address;
    private final boolean isRelay;
    private final Owner owner;
    private final java.util.function.Consumer<PartitionReading> onFailed;
    private final ReconnectingStream life;
    private final CreditWindow credit = new CreditWindow(0, 0);

    private final Map<PartitionReading, Entry> entries = new LinkedHashMap<>();
    private final List<Entry> unsent = new ArrayList<>();
    /// The entries that await their numbers, which come in the order of the requests.
    private final Queue<Entry> requested = new ArrayDeque<>();

    private final Map<Integer, Entry> byNumber = new HashMap<>();
    private boolean opened;
    private boolean broken;

    /// The session for which the stream reads.
    interface Owner {
        /// Returns the first request, without routing, partitions and credit.
        ConsumeInitial.Builder directInitial();

        /// Returns where a stream begins to read the partition.
        StartAt start(PartitionReading reading);

        /// Called for each event of a stream, on any thread; must not block.
        void arrived();

        /// Takes the non-retriable error that has ended a direct stream, and may throw it.
        void refusedBy(Address source, WeirlogException failure);
    }

    private static final class Entry {
        private final PartitionReading reading;
        private OptionalInt number = OptionalInt.empty();

        Entry(PartitionReading reading) {
            this.reading = reading;
        }
    }

    /// @param isRelay whether the stream leads to any broker, which forwards the reads of this and other sources
    /// @param onFailed called for each partition that cannot be read here; it must [#remove] the partition
    DirectStream(
            Address source,
            boolean isRelay,
            Connections connections,
            Owner owner,
            java.util.function.Consumer<PartitionReading> onFailed) {
        this.address = isRelay ? connections.any() : source;
        this.isRelay = isRelay;
        this.owner = owner;
        this.onFailed = onFailed;
        this.life = new ReconnectingStream(connections, () -> address, this);
    }

    boolean readsFrom(Address source, boolean relayed) {
        return !broken && isRelay == relayed && (isRelay || address.equals(source));
    }

    CreditWindow credit() {
        return credit;
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /// Begins to read at the partition's position, with the next call of [#next].
    void add(PartitionReading reading) {
        reading.requestedDirectly();
        var entry = new Entry(reading);
        entries.put(reading, entry);
        unsent.add(entry);
    }

    /// Stops a partition at once: its buffered messages are discarded.
    void remove(PartitionReading reading) {
        var entry = entries.remove(reading);
        if (entry != null) {
            unsent.remove(entry);
            entry.number.ifPresent(this::unassign);
        }
    }

    /// Restarts a partition that a problem has halted.
    void resume(PartitionReading reading) {
        var entry = entries.get(reading);
        if (entry != null && entry.number.isPresent()) {
            life.send(
                    ConsumeRequest.newBuilder().setResume(Resume.newBuilder().addAssignments(entry.number.getAsInt())));
        }
    }

    private void unassign(int number) {
        byNumber.remove(number);
        life.send(ConsumeRequest.newBuilder().setUnassign(Unassign.newBuilder().addAssignments(number)));
    }

    /// Returns a waiting message about a partition, which the caller must close.
    Optional<Framed<ConsumeResponse>> next() throws InterruptedException {
        try {
            return life.next(0);
        } catch (WeirlogException e) {
            ended();
            owner.refusedBy(address, e);
            return Optional.empty();
        }
    }

    Optional<PartitionReading> reading(int number) {
        return Optional.ofNullable(byNumber.get(number)).map(entry -> entry.reading);
    }

    @Override
    public ConsumeStream.Inbox inbox() {
        return ConsumeStream.Inbox.inOrder(owner::arrived);
    }

    @Override
    public ConsumeInitial initial() {
        opened = true;
        return owner.directInitial()
                .setRouting(isRelay ? Routing.ROUTING_ANY : Routing.ROUTING_LEADER_ONLY)
                .setPartitions(ExplicitPartitions.newBuilder().addAllPartitions(takeUnsent()))
                .setCredit(credit.open())
                .build();
    }

    @Override
    public boolean needsItsBroker() {
        return !isRelay;
    }

    @Override
    public void tick() {
        life.replenish(credit);
        if (!unsent.isEmpty()) {
            life.send(ConsumeRequest.newBuilder().setAssign(Assign.newBuilder().addAllPartitions(takeUnsent())));
        }
    }

    private List<ExplicitPartition> takeUnsent() {
        var partitions = unsent.stream()
                .map(entry -> Subscription.partition(entry.reading, owner.start(entry.reading)))
                .toList();
        requested.addAll(unsent);
        unsent.clear();
        return partitions;
    }

    @Override
    public boolean isForCaller(ConsumeResponse message) {
        for (var partition : message.getAssigned().getPartitionsList()) {
            var entry = requested.poll();
            if (entry != null && entry.equals(entries.get(entry.reading))) {
                entry.number = OptionalInt.of(partition.getAssignment());
                byNumber.put(partition.getAssignment(), entry);
                entry.reading.startTold(partition.getStartOffset());
            } else {
                unassign(partition.getAssignment());
            }
        }
        return message.hasBatch() || message.hasEndOfPartition() || message.hasProblem() || message.hasPreferred();
    }

    @Override
    public void ended() {
        broken = true;
        List.copyOf(entries.keySet()).forEach(onFailed);
    }

    /// Keeps a broken stream from reconnecting, and a new one from opening without partitions, which brokers refuse.
    @Override
    public boolean hasNews() {
        return broken || (!opened && isEmpty());
    }

    void close() {
        life.interrupt();
    }
}
