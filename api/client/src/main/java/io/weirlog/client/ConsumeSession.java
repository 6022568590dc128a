package io.weirlog.client;

import io.grpc.Status;
import io.weirlog.v1.Assign;
import io.weirlog.v1.Assigned;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ExplicitPartition;
import io.weirlog.v1.Pause;
import io.weirlog.v1.Problem;
import io.weirlog.v1.Routing;
import io.weirlog.wire.Problems;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// A consumer's session for explicitly assigned partitions. Each new stream resumes where the previous one stopped.
/// Direct streams go on while the home stream reconnects, and they report their own errors.
final class ConsumeSession extends ReadingSession {
    private static final Problem MOVED = Problems.problem(
            Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_NOT_LEADER, "the partition's leader has changed");

    private final ConsumerOptions options;
    private final Map<PartitionRef, PartitionReading> readings = new LinkedHashMap<>();
    private final Map<Integer, PartitionReading> byAssignment = new HashMap<>();
    private final AddedPartitions added;
    /// The partitions that were added to the open stream and are not yet assigned.
    private final Set<PartitionRef> joining = new HashSet<>();

    ConsumeSession(ConsumerOptions options, Connections connections) {
        super(new ReadOptions(options), connections);
        this.options = options;
        this.added = new AddedPartitions(options.topics(), new UnaryCalls(connections));
        routes.renew(Long.MAX_VALUE); // No other consumer can take these partitions, so the lease never ends.
    }

    @Override
    Address homeBroker() {
        return connections.any();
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
    Optional<PartitionReading> reading(int assignment) {
        return Optional.ofNullable(byAssignment.get(assignment));
    }

    @Override
    public ConsumeStream.Inbox inbox() {
        return ConsumeStream.Inbox.inOrder(this::arrived);
    }

    @Override
    public ConsumeInitial initial() {
        byAssignment.clear();
        joining.clear();
        troubles.forget(routes::isHome);
        var initial = Subscription.initial(options, readings.values(), credit.open(), connections.config());
        readings.values().forEach(PartitionReading::requested);
        return connections.config().bootstrapOnly()
                ? initial.toBuilder().setRouting(Routing.ROUTING_ANY).build()
                : initial;
    }

    @Override
    public ConsumeInitial.Builder directInitial() {
        return Subscription.common(new ReadOptions(options), connections.config());
    }

    @Override
    public StartAt start(PartitionReading reading) {
        return Subscription.start(options, reading);
    }

    @Override
    boolean intercepts(PartitionReading reading, ConsumeResponse message) {
        if (message.hasPreferred()) {
            reading.located();
            Address.tryParse(message.getPreferred().getReplica().getAddress())
                    .filter(connections::mayUse)
                    .ifPresent(follower -> routes.redirectToFollower(reading, follower));
            return true;
        }
        var leader = PartitionRoutes.leaderOf(message);
        leader.ifPresent(address -> redirected(reading, address));
        return leader.isPresent();
    }

    private void redirected(PartitionReading reading, Address leader) {
        reading.ledElsewhere();
        if (routes.isHome(reading)) {
            routes.redirectToLeader(reading, leader);
        } else {
            routes.failed(reading);
        }
    }

    @Override
    public void refusedBy(Address source, WeirlogException failure) {
        throw failure;
    }

    /// Resumes after a backoff, because the home broker may still name the same leader.
    @Override
    public void cameHome(PartitionReading reading) {
        troubles.tryAgain(reading, MOVED);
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
                known.identified(partition.getTopicId());
            }
            if (known != null && !routes.isHome(known)) {
                known.renumbered(partition.getAssignment());
                if (known.isStartUnknown() && partition.getStartOffset() > 0) {
                    known.startTold(partition.getStartOffset());
                    routes.park(known);
                }
            } else if (known != null) {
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
                .filter(reading -> (reading.isPaused() || !routes.isHome(reading)) && reading.isNamed())
                .map(PartitionReading::assignment)
                .toList();
        if (!paused.isEmpty()) {
            send(ConsumeRequest.newBuilder().setPause(Pause.newBuilder().addAllAssignments(paused)));
        }
    }

    @Override
    public void ended() {
        readings.values().stream().filter(routes::isHome).forEach(PartitionReading::interrupted);
    }

    @Override
    public void moved() {
        routes.ended();
        readings.values().forEach(PartitionReading::changedSite);
    }

    /// Starts reading a topic's newly added partitions from their beginning.
    private void join(AddedPartitions.Topic topic) {
        var read = readingsOf(topic.name());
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

    private List<PartitionReading> readingsOf(String topic) {
        return readings.values().stream()
                .filter(reading -> reading.partition().topic().equals(topic))
                .toList();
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
        var ofTopic = readingsOf(topic);
        if (isGone && ofTopic.size() < readings.size()) {
            for (var reading : ofTopic) {
                readings.remove(reading.partition());
                routes.remove(reading);
            }
        }
    }

    @Override
    public void tick() {
        if (!byAssignment.isEmpty()) {
            added.look().forEach(this::join);
        }
        super.tick();
    }

    @Override
    void shareBuffer() {
        shareBuffer(credit, routes.sourceCount());
    }

    /// The home stream and the direct streams get equal shares.
    @Override
    public void shareBuffer(CreditWindow window, long sources) {
        window.share(options.bufferRecords(), options.bufferBytes(), sources + 1);
    }
}
