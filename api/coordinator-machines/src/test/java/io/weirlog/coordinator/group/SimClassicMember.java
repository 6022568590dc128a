package io.weirlog.coordinator.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.group.ClassicRequest.IdSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;

/// A consumer of a classic group that does what Kafka's clients do: it joins, assigns if it leads, asks for its
/// assignment, sends heartbeats, commits, and joins again when it is told to.
final class SimClassicMember implements SimProcess {
    private static final int BEAT_MILLIS = 500;
    private static final int COMMIT_MILLIS = 1_000;
    private static final int BUSY_MILLIS_MAX = 1_500;
    private static final int RETRY_MILLIS = 100;
    /// As long as a Join may wait for others: a client gives up later than its group.
    private static final int JOIN_MILLIS_MAX = 60_000;

    private final GroupSim sim;
    private final int number;
    private final Optional<InstanceId> instance;
    private Optional<Life> life = Optional.empty();
    private int ids;
    private boolean mayComeBack = true;

    SimClassicMember(GroupSim sim, int number) {
        this.sim = sim;
        this.number = number;
        instance = sim.plan().statics() ? Optional.of(new InstanceId("host-" + number)) : Optional.empty();
    }

    Optional<Life> life() {
        return life;
    }

    @Override
    public void start() {
        if (life.isEmpty()) {
            var next = new Life();
            life = Optional.of(next);
            next.join();
            next.beat();
            next.consume();
        }
    }

    @Override
    public void crash() {
        life.ifPresent(one -> {
            one.end();
            sim.count("members crashed");
            sim.queue().after(sim.random().nextInt(8_000), () -> {
                if (mayComeBack) {
                    start();
                }
            });
        });
    }

    @Override
    public void fault() {
        if (sim.strikes(GroupSimPlan.Fault.MEMBER_CRASH, 3)) {
            crash();
        } else if (sim.strikes(GroupSimPlan.Fault.MEMBER_PAUSE, 2)) {
            life.ifPresent(one ->
                    one.pausedUntilMillis = sim.nowMillis() + sim.random().nextInt(9_000));
        } else if (sim.strikes(GroupSimPlan.Fault.MEMBER_RESTART, 2) && life.isPresent()) {
            // The old process may live on for a while beside the new one.
            var former = life.get();
            life = Optional.empty();
            sim.queue().after(sim.random().nextInt(5_000), former::end);
            start();
        } else if (sim.strikes(GroupSimPlan.Fault.MEMBER_LEAVES, 2)) {
            life.ifPresent(Life::leave);
            sim.queue().after(sim.random().nextInt(4_000), this::start);
        }
    }

    @Override
    public void calmDown() {
        mayComeBack = sim.random().nextBoolean();
    }

    private MemberId drawn() {
        return new MemberId(
                sim.switches().has(GroupBug.CLIENT_ID_IS_MEMBER_ID) ? "app" : "app-" + number + "-" + ++ids);
    }

    private enum Stage {
        /// Its Join or Sync is under way.
        ASKS,
        STABLE,
        /// It was told to join again, and has still to finish something.
        BUSY
    }

    /// One life of the process.
    final class Life {
        private final Set<String> topics = Set.of(sim.random().nextInt(3) == 0 ? "bills" : "orders");
        private final boolean confirmsId = sim.random().nextBoolean();
        private final boolean skipsAssignment = sim.random().nextBoolean();
        private final List<ClassicMetadata.Protocol> protocols = protocols();
        private SimGroupBroker broker = sim.leader();
        private Optional<MemberId> id = Optional.empty();
        private int generation;
        private Stage stage = Stage.ASKS;
        private Optional<OpaqueBytes> assignment = Optional.empty();
        private boolean over;
        private long pausedUntilMillis;

        /// Each knows `range`, and some of the others, in any order.
        private List<ClassicMetadata.Protocol> protocols() {
            var names = new ArrayList<>(List.of("range"));
            for (var name : List.of("sticky", "uniform")) {
                if (sim.random().nextBoolean()) {
                    names.add(sim.random().nextInt(names.size() + 1), name);
                }
            }
            return names.stream()
                    .map(name -> new ClassicMetadata.Protocol(name, OpaqueBytes.EMPTY))
                    .toList();
        }

        int generation() {
            return generation;
        }

        /// Empty while it has none.
        Optional<OpaqueBytes> assignment() {
            return assignment;
        }

        @Override
        public String toString() {
            return "%s in generation %d".formatted(id, generation);
        }

        void end() {
            over = true;
            if (isPresent()) {
                life = Optional.empty();
            }
        }

        private boolean isPresent() {
            return life.equals(Optional.of(this));
        }

        void leave() {
            ask(
                    new ClassicRequest.Leave(GroupSim.GROUP, List.of(new ClassicRequest.Leaver(id, instance, ""))),
                    _ -> {});
            end();
        }

        /// Comes back to `action` after a pause. Nothing happens in a life that is over.
        private void awake(Runnable action) {
            if (over) {
                return;
            }
            if (pausedUntilMillis > sim.nowMillis()) {
                sim.queue().after(pausedUntilMillis - sim.nowMillis(), () -> awake(action));
            } else {
                action.run();
            }
        }

        private void later(long millis, Runnable action) {
            sim.queue().after(millis, () -> awake(action));
        }

        private void ask(ClassicRequest request, Consumer<GroupReply> onReply) {
            ask(request, GroupSim.RPC_TIMEOUT_MILLIS, onReply, this::astray);
        }

        private void ask(ClassicRequest request, long millisMax, Consumer<GroupReply> onReply, Runnable onFailure) {
            sim.call(
                    broker,
                    new GroupRequest.Classic(request),
                    millisMax,
                    (reply, _) -> awake(() -> onReply.accept(reply)),
                    () -> awake(onFailure));
        }

        private void astray() {
            broker = sim.likelyLeader(4);
        }

        private void joinSoon() {
            astray();
            stage = Stage.ASKS;
            later(RETRY_MILLIS, this::join);
        }

        void join() {
            stage = Stage.ASKS;
            assignment = Optional.empty();
            var source = id.isPresent() ? IdSource.CLIENT : confirmsId ? IdSource.DRAWN_TO_CONFIRM : IdSource.DRAWN;
            var metadata = new ClassicMetadata(
                    instance,
                    "app",
                    "",
                    sim.plan().sessionMillis(),
                    sim.plan().rebalanceMillis(),
                    "consumer",
                    protocols,
                    topics);
            var join = new ClassicRequest.Join(
                    GroupSim.GROUP, id.orElseGet(SimClassicMember.this::drawn), source, metadata, "", skipsAssignment);
            ask(join, JOIN_MILLIS_MAX, this::joined, this::joinSoon);
        }

        private void joined(GroupReply reply) {
            switch (reply) {
                case GroupReply.Classic(ClassicReply.ConfirmId(var own)) -> {
                    id = Optional.of(own);
                    join();
                }
                case GroupReply.Classic(ClassicReply.Joined joined) -> {
                    id = Optional.of(joined.member());
                    generation = joined.generation();
                    sim.classicOracle().joined(joined, protocols);
                    sync(joined);
                }
                case GroupReply.Refused refused -> refused(refused);
                default -> throw new IllegalStateException("answered with " + reply);
            }
        }

        private void sync(ClassicReply.Joined joined) {
            var leads = joined.leader().equals(joined.member()) && !joined.isAssigned();
            var sync = new ClassicRequest.Sync(
                    GroupSim.GROUP,
                    ref(),
                    Optional.of(joined.protocolType()),
                    Optional.of(joined.protocol()),
                    leads ? sim.classicOracle().assign(joined) : Map.of());
            var check = sim.classicOracle().syncing(ref());
            ask(sync, JOIN_MILLIS_MAX, reply -> synced(reply, check), this::joinSoon);
        }

        private ClassicRequest.Ref ref() {
            return new ClassicRequest.Ref(id.orElseThrow(), generation, instance);
        }

        private void synced(GroupReply reply, Consumer<OpaqueBytes> check) {
            switch (reply) {
                case GroupReply.Classic(ClassicReply.Synced synced) -> {
                    check.accept(synced.assignment());
                    assignment = Optional.of(synced.assignment());
                    stage = Stage.STABLE;
                    fetchOffsets();
                }
                case GroupReply.Refused refused -> refused(refused);
                default -> throw new IllegalStateException("answered with " + reply);
            }
        }

        /// The member names itself, as franz-go does. That must not get it refused.
        private void fetchOffsets() {
            var by = Optional.of(new GroupRequest.MemberRef(id.orElseThrow(), generation));
            sim.call(
                    broker,
                    GroupBench.fromKafka(new GroupRequest.FetchOffsets(GroupSim.GROUP, by, Optional.empty(), false)),
                    (reply, _) -> {
                        if (reply instanceof GroupReply.Refused refused
                                && refused.reason() != GroupError.COORDINATOR_LOADING) {
                            throw new GroupOracle.Violation(by + " gets no offsets: " + refused);
                        }
                    },
                    () -> {});
        }

        void beat() {
            awake(() -> {
                later(BEAT_MILLIS, this::beat);
                if (stage != Stage.ASKS) {
                    var sent = generation;
                    ask(new ClassicRequest.Heartbeat(GroupSim.GROUP, ref()), reply -> {
                        if (reply instanceof GroupReply.Refused refused
                                && stage == Stage.STABLE
                                && sent == generation) {
                            refused(refused);
                        }
                    });
                }
            });
        }

        private void refused(GroupReply.Refused refused) {
            sim.count("refused: " + refused.reason());
            switch (refused.reason()) {
                case REBALANCING -> {
                    // It finishes what it has, and commits that.
                    stage = assignment.isPresent() ? Stage.BUSY : Stage.ASKS;
                    later(sim.random().nextInt(BUSY_MILLIS_MAX), () -> {
                        commit();
                        join();
                    });
                }
                case UNKNOWN_MEMBER -> {
                    id = Optional.empty();
                    joinSoon();
                }
                // An id that was drawn is in use if the Join came twice.
                case STALE_MEMBER_EPOCH, COORDINATOR_LOADING, INVALID_REQUEST -> joinSoon();
                case FENCED_MEMBER -> {
                    if (isPresent()) {
                        sim.queue().after(1_000, SimClassicMember.this::start);
                    }
                    end();
                }
                default -> throw new GroupOracle.Violation(id + " is refused: " + refused);
            }
        }

        void consume() {
            awake(() -> {
                if (stage == Stage.STABLE) {
                    commit();
                }
                later(1 + sim.random().nextInt(2 * COMMIT_MILLIS), this::consume);
            });
        }

        private void commit() {
            var topic = sim.currentTopics().topic("orders");
            if (topic.isEmpty() || assignment.isEmpty()) {
                return;
            }
            var by = Optional.of(new GroupRequest.MemberRef(id.orElseThrow(), generation));
            var commits = new ArrayList<GroupRequest.OffsetCommit>();
            for (int slot : assignment.get().toArray()) {
                var partition = new TopicPartition(topic.get().id(), slot);
                var offset = sim.oracle().committing(GroupSim.GROUP, partition, by);
                commits.add(new GroupRequest.OffsetCommit(partition, offset, OptionalInt.empty(), ""));
            }
            ask(
                    new ClassicRequest.Commit(GroupSim.GROUP, Optional.of(ref()), commits, Optional.empty()),
                    reply -> sim.oracle().answered(commits, reply));
        }
    }
}
