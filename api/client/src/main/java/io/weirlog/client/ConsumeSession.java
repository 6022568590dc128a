package io.weirlog.client;

import io.weirlog.v1.Assign;
import io.weirlog.v1.Assigned;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ExplicitPartition;
import io.weirlog.v1.Pause;
import io.weirlog.v1.Problem;
import io.weirlog.v1.Resume;
import io.weirlog.v1.Routing;
import io.weirlog.wire.Framed;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// A consumer's session for explicitly assigned partitions. Each new stream resumes where the previous one stopped.
/// Only [#interrupt] may be called from outside the consumer's thread.
final class ConsumeSession implements ReconnectingStream.Owner, PartitionReader.Source {
    private final ConsumerOptions options;
    private final String clientId;
    private final Connections connections;
    private final Runnable onArrival;
    private final ReconnectingStream life;
    private final CreditWindow credit;
    private final Map<PartitionRef, PartitionReading> readings = new LinkedHashMap<>();
    private final Map<Integer, PartitionReading> byAssignment = new HashMap<>();
    private final TransientErrorRetries troubles;
    private final AddedPartitions added;
    /// The partitions that were added to the open stream and are not yet assigned.
    private final Set<PartitionRef> joining = new HashSet<>();
    private boolean broken;

    /// Whether the broker forwards the reads of partitions that others lead, instead of redirecting them.
    private boolean relayed;

    /// @param broker supplies the broker for each new stream
    /// @param onArrival called for each stream event, on any thread; must not block
    ConsumeSession(ConsumerOptions options, Connections connections, Supplier<Address> broker, Runnable onArrival) {
        this.options = options;
        this.clientId = connections.config().clientId();
        this.connections = connections;
        this.relayed = connections.config().bootstrapOnly();
        this.onArrival = onArrival;
        this.life = new ReconnectingStream(connections, broker, this);
        this.credit = new CreditWindow(options.bufferRecords(), options.bufferBytes());
        this.added = new AddedPartitions(options.topics(), new UnaryCalls(connections));
        this.troubles =
                new TransientErrorRetries(connections.config().requestTimeout().toNanos());
    }

    /// Starts from these positions instead of those in the options. Call it before the first stream opens.
    void adopt(Collection<PartitionReading> handedOver) {
        handedOver.forEach(reading -> readings.put(reading.partition(), reading));
    }

    @Override
    public Collection<PartitionReading> readings() {
        return readings.values();
    }

    @Override
    public Optional<PartitionReading> reading(PartitionRef partition) {
        return Optional.ofNullable(readings.get(partition));
    }

    @Override
    public Optional<PartitionReading> reading(int assignment) {
        return Optional.ofNullable(byAssignment.get(assignment));
    }

    /// Returns the next message about a partition, or empty on timeout. The caller must close it.
    ///
    /// @throws WeirlogException on a non-retriable error, or if no broker was reachable for the request timeout
    Optional<Framed<ConsumeResponse>> next(long timeoutNanos) throws InterruptedException {
        return life.next(timeoutNanos);
    }

    @Override
    public ConsumeStream.Inbox inbox() {
        return ConsumeStream.Inbox.inOrder(onArrival);
    }

    @Override
    public ConsumeInitial initial() {
        byAssignment.clear();
        joining.clear();
        troubles.forgetAll();
        var initial = Subscription.initial(options, readings.values(), credit.open(), clientId);
        readings.values().forEach(PartitionReading::requested);
        return relayed ? initial.toBuilder().setRouting(Routing.ROUTING_ANY).build() : initial;
    }

    boolean mayUse(Address address) {
        return connections.mayUse(address);
    }

    /// Continues on a stream whose broker forwards the reads. Returns false if it does so already.
    boolean relay() {
        if (relayed) {
            return false;
        }
        relayed = true;
        life.leave();
        return true;
    }

    @Override
    public boolean isForCaller(ConsumeResponse message) {
        return switch (message.getResponseCase()) {
            case BATCH, END_OF_PARTITION, PROBLEM, PREFERRED -> true;
            case ASSIGNED -> {
                assigned(message.getAssigned());
                yield false;
            }
            // Group messages do not apply here, and a newer broker may send unknown message types.
            case INITIAL, DRAINING, REVOKING, COMMITTED, LAG, HEARTBEAT, THROTTLED, RESPONSE_NOT_SET -> false;
        };
    }

    private void assigned(Assigned assigned) {
        for (var partition : assigned.getPartitionsList()) {
            var ref = new PartitionRef(partition.getTopic(), partition.getPartition());
            var known = readings.get(ref);
            if (known != null) {
                known.reassigned(partition.getAssignment(), partition.getStartOffset());
                known.takeSeek()
                        .ifPresent(seek -> send(ConsumeRequest.newBuilder().setSeek(seek)));
            } else {
                known = new PartitionReading(
                        ref, partition.getTopicId(), partition.getAssignment(), partition.getStartOffset());
                readings.put(ref, known);
                if (joining.remove(ref)) {
                    known.startAt(StartAt.earliest());
                }
            }
            byAssignment.put(partition.getAssignment(), known);
        }
        var paused = readings.values().stream()
                .filter(reading -> reading.isPaused() && reading.isNamed())
                .map(PartitionReading::assignment)
                .toList();
        if (!paused.isEmpty()) {
            send(ConsumeRequest.newBuilder().setPause(Pause.newBuilder().addAllAssignments(paused)));
        }
    }

    @Override
    public void ended() {
        broken = true;
        readings.values().forEach(PartitionReading::interrupted);
    }

    /// Schedules a retry for a partition with a transient error.
    ///
    /// @throws WeirlogException if the partition has been failing for the request timeout
    void tryAgain(PartitionReading reading, Problem problem) {
        if (!troubles.tryAgain(reading, problem)) {
            throw WeirlogException.of(problem);
        }
    }

    /// Starts reading a topic's newly added partitions from their beginning.
    private void join(AddedPartitions.Topic topic) {
        var read = readings.values().stream()
                .filter(reading -> reading.partition().topic().equals(topic.name()))
                .toList();
        if (read.isEmpty() || !read.get(0).topicId().equals(topic.id())) {
            return;
        }
        var assign = Assign.newBuilder();
        for (var number = 0; number < topic.partitions(); number++) {
            var ref = new PartitionRef(topic.name(), number);
            if (!readings.containsKey(ref) && joining.add(ref)) {
                assign.addPartitions(ExplicitPartition.newBuilder()
                        .setTopic(topic.name())
                        .setTopicId(topic.id())
                        .setPartition(number)
                        .setStart(ToProto.start(StartAt.earliest())));
            }
        }
        if (assign.getPartitionsCount() > 0) {
            send(ConsumeRequest.newBuilder().setAssign(assign));
        }
    }

    /// Allows a retry if this broker does not yet know the new partitions that another broker reported.
    @Override
    public boolean outlives(Problem problem) {
        return problem.getReason() == ErrorReason.ERROR_REASON_UNKNOWN_PARTITION && !joining.isEmpty();
    }

    /// Drops a deleted topic, so that the next stream can read the others and the error is thrown only once. The last
    /// remaining topic is kept, so its error is thrown each time.
    @Override
    public void refused(Problem problem) {
        var topic = problem.getMetadataOrDefault("topic", "");
        var isGone = problem.getReason() == ErrorReason.ERROR_REASON_UNKNOWN_TOPIC
                || problem.getReason() == ErrorReason.ERROR_REASON_TOPIC_ID_MISMATCH;
        if (isGone
                && readings.keySet().stream()
                        .anyMatch(partition -> !partition.topic().equals(topic))) {
            readings.keySet().removeIf(partition -> partition.topic().equals(topic));
        }
    }

    @Override
    public void tick() {
        if (!byAssignment.isEmpty()) {
            added.look().forEach(this::join);
        }
        for (var reading : troubles.takeDue()) {
            if (!reading.isPaused() && reading.isNamed()) {
                send(ConsumeRequest.newBuilder().setResume(Resume.newBuilder().addAssignments(reading.assignment())));
            }
        }
    }

    /// Sends the request if a stream is open. Otherwise drops it, because a new stream starts from the current state.
    @Override
    public void send(ConsumeRequest.Builder request) {
        life.send(request);
    }

    /// Returns whether a stream has ended since the last call.
    boolean takeBroken() {
        var was = broken;
        broken = false;
        return was;
    }

    @Override
    public void done(int records, int bytes) {
        credit.done(records, bytes);
    }

    void shareBuffer(int streams) {
        credit.share(options.bufferRecords(), options.bufferBytes(), streams);
    }

    void replenish() {
        life.replenish(credit);
    }

    /// Closes the stream, and makes the current and all later calls of [#next] return.
    void interrupt() {
        life.interrupt();
    }
}
