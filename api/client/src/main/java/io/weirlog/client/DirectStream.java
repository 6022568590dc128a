package io.weirlog.client;

import io.weirlog.v1.Assign;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ExplicitPartition;
import io.weirlog.v1.ExplicitPartitions;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads some of a group member's partitions from one broker, and presents their messages as those of the group's
/// stream. It retries nothing. Only [#close] may be called from outside the consumer's thread.
///
/// Each [#add] gets a new assignment number from the broker, which sets apart the messages about earlier positions.
final class DirectStream implements ReconnectingStream.Owner {
    private static final Logger LOG = LoggerFactory.getLogger(DirectStream.class);

    private final Address address;
    private final ConsumeInitial template;
    private final Runnable onArrival;
    private final java.util.function.Consumer<PartitionReading> onFailed;
    private final ReconnectingStream life;
    private final CreditWindow credit = new CreditWindow(0, 0);

    private final Map<PartitionReading, Entry> entries = new LinkedHashMap<>();
    private final List<Entry> unsent = new ArrayList<>();
    /// The entries that await their numbers, which come in the order of the requests.
    private final Queue<Entry> requested = new ArrayDeque<>();

    private final Map<Integer, Entry> byNumber = new HashMap<>();
    private boolean broken;

    private static final class Entry {
        private final PartitionReading reading;
        private OptionalInt number = OptionalInt.empty();

        Entry(PartitionReading reading) {
            this.reading = reading;
        }
    }

    /// @param template the first request, without partitions and credit
    /// @param onFailed called for each partition that cannot be read here; it must [#remove] the partition
    DirectStream(
            Address address,
            Connections connections,
            ConsumeInitial template,
            Runnable onArrival,
            java.util.function.Consumer<PartitionReading> onFailed) {
        this.address = address;
        this.template = template;
        this.onArrival = onArrival;
        this.onFailed = onFailed;
        this.life = new ReconnectingStream(connections, () -> address, this);
    }

    boolean leadsTo(Address source) {
        return !broken && address.equals(source);
    }

    CreditWindow credit() {
        return credit;
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /// Begins to read at the partition's position, with the next call of [#next].
    void add(PartitionReading reading) {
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

    private void unassign(int number) {
        byNumber.remove(number);
        life.send(ConsumeRequest.newBuilder().setUnassign(Unassign.newBuilder().addAssignments(number)));
    }

    /// Returns a waiting batch or end of a partition, which the caller must close.
    Optional<Framed<ConsumeResponse>> next() throws InterruptedException {
        try {
            for (var next = life.next(0); next.isPresent(); next = life.next(0)) {
                var framed = next.get();
                var message = translated(framed.message());
                if (message.isPresent()) {
                    return Optional.of(new Framed<>(message.get(), framed.payloads()));
                }
                credit.done(
                        framed.message().getBatch().getRecordCount(),
                        framed.payload().length());
                framed.close();
            }
        } catch (WeirlogException e) {
            LOG.debug("{} refuses direct reads: {}", address, e.getMessage());
            ended();
        }
        return Optional.empty();
    }

    private Optional<ConsumeResponse> translated(ConsumeResponse message) {
        var batch = message.getBatch();
        var end = message.getEndOfPartition();
        return message.hasBatch()
                ? reading(batch.getAssignment())
                        .map(reading -> ConsumeResponse.newBuilder()
                                .setBatch(batch.toBuilder()
                                        .setAssignment(reading.assignment())
                                        .setSeekId(reading.seekId()))
                                .build())
                : reading(end.getAssignment())
                        .map(reading -> ConsumeResponse.newBuilder()
                                .setEndOfPartition(end.toBuilder().setAssignment(reading.assignment()))
                                .build());
    }

    private Optional<PartitionReading> reading(int number) {
        return Optional.ofNullable(byNumber.get(number)).map(entry -> entry.reading);
    }

    @Override
    public ConsumeStream.Inbox inbox() {
        return ConsumeStream.Inbox.inOrder(onArrival);
    }

    @Override
    public ConsumeInitial initial() {
        return template.toBuilder()
                .setPartitions(ExplicitPartitions.newBuilder().addAllPartitions(takeUnsent()))
                .setCredit(credit.open())
                .build();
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
                .map(entry -> Subscription.partition(entry.reading, StartAt.offset(entry.reading.position())))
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
            } else {
                unassign(partition.getAssignment());
            }
        }
        if (message.hasProblem()) {
            reading(message.getProblem().getAssignment()).ifPresent(onFailed);
        }
        return message.hasBatch() || message.hasEndOfPartition();
    }

    @Override
    public void ended() {
        broken = true;
        List.copyOf(entries.keySet()).forEach(onFailed);
    }

    /// Keeps a broken stream from reconnecting.
    @Override
    public boolean hasNews() {
        return broken;
    }

    void close() {
        life.interrupt();
    }
}
