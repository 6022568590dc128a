package io.weirlog.coordinator.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.group.ClassicRequest.IdSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// One process of a Kafka consumer of `orders`: an eager or cooperative classic member, or one of the new protocol. It
/// sends one request about its membership at a time.
final class SimKafkaConsumer {
    private static final int BEAT_MILLIS = 500;
    private static final int JOIN_MILLIS_MAX = 12_000;

    private final GroupSim sim;
    private final String name;
    private final Optional<InstanceId> instance;
    private final Runnable onEnd;
    private final boolean isClassic;
    private final boolean isEager;
    private final boolean abstains;
    private final NavigableSet<TopicPartition> owned = new TreeSet<>();
    private MemberId id;
    private boolean hasId;
    private int ids;
    private int epoch;

    /// The partitions that existed when it last joined.
    private List<TopicPartition> known = List.of();

    private long sentMillis;
    private long confirmedMillis;
    private long pausedUntilMillis;
    private boolean over;

    SimKafkaConsumer(GroupSim sim, String name, Optional<InstanceId> instance, Runnable onEnd) {
        this.sim = sim;
        this.name = name;
        this.instance = instance;
        this.onEnd = onEnd;
        isClassic = sim.random().nextInt(3) > 0;
        isEager = sim.random().nextBoolean();
        abstains = sim.random().nextBoolean();
        id = new MemberId(name);
    }

    static List<TopicPartition> partitions(Topics topics) {
        return topics.topic("orders").stream()
                .flatMap(topic -> IntStream.range(0, topic.partitions())
                        .mapToObj(number -> new TopicPartition(topic.id(), number)))
                .toList();
    }

    boolean isClassic() {
        return isClassic;
    }

    Set<TopicPartition> owned() {
        return owned;
    }

    GroupRequest.MemberRef ref() {
        return new GroupRequest.MemberRef(id, epoch);
    }

    /// The time since it sent the last request that a coordinator accepted without asking it to join.
    long unconfirmedMillis() {
        return sim.nowMillis() - confirmedMillis;
    }

    @Override
    public String toString() {
        return "%s (%s) in epoch %d".formatted(id, isClassic ? "classic" : "consumer", epoch);
    }

    void start() {
        sim.mixedOracle().begins(this);
        join();
    }

    void pause(long millis) {
        pausedUntilMillis = sim.nowMillis() + millis;
    }

    void end() {
        over = true;
        sim.mixedOracle().ends(this);
        onEnd.run();
    }

    void close() {
        if (!isClassic) {
            ask(
                    instance.isEmpty()
                            ? new GroupRequest.Leave(GroupSim.GROUP, id, epoch)
                            : new GroupRequest.Heartbeat(
                                    GroupSim.GROUP,
                                    id,
                                    epoch,
                                    instance,
                                    Optional.of(metadata().released()),
                                    new TreeSet<>(),
                                    0),
                    this::end);
        } else if (instance.isEmpty()) {
            ask(
                    new ClassicRequest.Leave(
                            GroupSim.GROUP, List.of(new ClassicRequest.Leaver(Optional.of(id), instance, ""))),
                    this::end);
        }
        end();
    }

    private void later(int millisMax, Runnable action) {
        sim.queue()
                .after(
                        Math.max(
                                pausedUntilMillis - sim.nowMillis(),
                                1 + sim.random().nextInt(millisMax)),
                        () -> {
                            if (!over) {
                                action.run();
                            }
                        });
    }

    private void ask(ClassicRequest request, Runnable retry) {
        ask(new GroupRequest.Classic(request), retry);
    }

    private void ask(GroupRequest request, Runnable retry) {
        sentMillis = sim.nowMillis();
        var mayWait =
                request instanceof GroupRequest.Classic(var classic) && !(classic instanceof ClassicRequest.Heartbeat);
        sim.call(
                sim.leader(),
                request,
                mayWait ? JOIN_MILLIS_MAX : GroupSim.RPC_TIMEOUT_MILLIS,
                (reply, _) -> later(1, () -> answered(reply, retry)),
                () -> later(BEAT_MILLIS, retry));
    }

    private MemberMetadata metadata() {
        var plan = sim.plan();
        return new MemberMetadata(
                        instance,
                        "",
                        "",
                        Subscription.of("orders"),
                        plan.sessionMillis(),
                        plan.rebalanceMillis(),
                        plan.assignor())
                .with(KafkaMember.consumer("").abstaining(abstains));
    }

    private void join() {
        if (!isClassic) {
            ask(new GroupRequest.Join(GroupSim.GROUP, id, metadata()), this::join);
            return;
        }
        known = partitions(sim.currentTopics());
        owned.retainAll(isEager ? List.of() : known);
        if (!hasId) {
            id = new MemberId(name + "-" + ++ids);
        }
        var metadata = ClassicBench.consumer(
                instance, sim.plan().sessionMillis(), sim.plan().rebalanceMillis(), owned);
        ask(
                new ClassicRequest.Join(
                        GroupSim.GROUP, id, hasId ? IdSource.CLIENT : IdSource.DRAWN_TO_CONFIRM, metadata, "", true),
                this::join);
    }

    private ClassicRequest.Ref classicRef() {
        return new ClassicRequest.Ref(id, epoch, instance);
    }

    private void beat() {
        if (!isClassic) {
            ask(
                    new GroupRequest.Heartbeat(GroupSim.GROUP, id, epoch, instance, Optional.empty(), owned, 0),
                    this::beat);
        } else if (known.equals(partitions(sim.currentTopics()))) {
            ask(new ClassicRequest.Heartbeat(GroupSim.GROUP, classicRef()), this::beat);
        } else {
            join();
        }
    }

    private void answered(GroupReply reply, Runnable retry) {
        switch (reply) {
            case GroupReply.Membership state -> {
                epoch = state.epoch();
                follow(state.assigned(), this::beat);
            }
            case GroupReply.Classic(ClassicReply.ConfirmId _) -> {
                hasId = true;
                join();
            }
            case GroupReply.Classic(ClassicReply.Joined joined) -> {
                hasId = true;
                epoch = joined.generation();
                ask(
                        new ClassicRequest.Sync(
                                GroupSim.GROUP,
                                classicRef(),
                                Optional.empty(),
                                Optional.of(joined.protocol()),
                                assign(joined.members())),
                        this::join);
            }
            case GroupReply.Classic(ClassicReply.Synced synced) ->
                follow(
                        ConsumerBytes.assignment(synced.assignment(), sim.currentTopics()::topic)
                                .orElseThrow()
                                .partitions(),
                        this::join);
            case GroupReply.Done _ -> follow(Set.copyOf(owned), this::beat);
            case GroupReply.Refused refused -> refused(refused, retry);
            default -> throw new IllegalStateException("answered with " + reply);
        }
    }

    /// Takes new partitions at once, and releases the others after a while.
    private void follow(Set<TopicPartition> assigned, Runnable onReleased) {
        confirmedMillis = sentMillis;
        for (var partition : assigned) {
            if (!owned.contains(partition)) {
                sim.mixedOracle().takes(this, partition);
                owned.add(partition);
            }
        }
        if (!sim.isCalm() && sim.random().nextInt(4) == 0) {
            commit();
        }
        later(BEAT_MILLIS, () -> {
            if (owned.retainAll(assigned)) {
                onReleased.run();
            } else {
                beat();
            }
        });
    }

    /// Assigns as a cooperative leader does: a partition moves only after its holder has joined without it.
    private Map<MemberId, OpaqueBytes> assign(List<ClassicReply.JoinedMember> members) {
        var topics = sim.currentTopics();
        var assignments = new HashMap<MemberId, OpaqueBytes>();
        for (var member : members) {
            var own = new TreeSet<>(partitions(topics));
            own.removeIf(partition ->
                    !members.get(partition.partition() % members.size()).equals(member));
            members.stream()
                    .filter(other -> !other.equals(member))
                    .forEach(other -> own.removeAll(
                            ConsumerBytes.owned(other.metadata(), topics).orElseThrow()));
            assignments.put(member.member(), ConsumerBytes.write(own, topics, 0));
        }
        return assignments;
    }

    private void refused(GroupReply.Refused refused, Runnable retry) {
        sim.count("refused: " + refused.reason());
        switch (refused.reason()) {
            case REBALANCING -> {
                commit();
                later(BEAT_MILLIS, this::join);
            }
            case UNKNOWN_MEMBER, STALE_MEMBER_EPOCH -> {
                hasId &= refused.reason() != GroupError.UNKNOWN_MEMBER;
                owned.clear();
                join();
            }
            // An id that was drawn is in use if the join came twice.
            case COORDINATOR_LOADING, INVALID_REQUEST -> later(BEAT_MILLIS, retry);
            case FENCED_MEMBER, UNRELEASED_INSTANCE -> end();
            default -> throw new GroupOracle.Violation(this + " is refused: " + refused);
        }
    }

    private void commit() {
        if (owned.isEmpty()) {
            return;
        }
        long offset = sim.oracle().committing(GroupSim.GROUP, owned.first(), Optional.of(ref()));
        var offsets = List.of(new GroupRequest.OffsetCommit(owned.first(), offset, OptionalInt.empty(), ""));
        GroupRequest request = isClassic
                ? new GroupRequest.Classic(
                        new ClassicRequest.Commit(GroupSim.GROUP, Optional.of(classicRef()), offsets, Optional.empty()))
                : new GroupRequest.CommitOffsets(GroupSim.GROUP, Optional.of(ref()), offsets, Optional.empty());
        sim.call(sim.leader(), request, (reply, _) -> sim.oracle().answered(offsets, reply), () -> {});
    }
}
