package io.weirlog.simulation;

import io.weirlog.metadata.FormerLeader;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.Submission;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Places the log of [SimMetadata] on the first nodes, whose real controllers then take the place of
/// [SimController]. It models only what decides the length of an outage: who leads, and who receives the log.
///
/// A leader needs a majority that it can call. A voter that hears no leader for its timeout asks for votes, and gets
/// one only from a voter that hears none either, as with Raft's pre-vote.
final class SimRaft {
    private static final long TICK_MICROS = 20_000;
    private static final long COMMIT_MICROS = 4_000;
    /// Ratis draws each timeout between a half of this and the whole, and may notice it one timeout later.
    private static final long ELECTION_MICROS = 400_000;
    /// The time in which the second voter stands after the leader's connection has closed.
    private static final long LEADER_GONE_MICROS = 320_000;

    private static final long STEP_DOWN_MICROS = 1_500_000;

    private final ClusterSim cluster;
    private final SimWorld world;
    private final Random random;
    private final List<Voter> voters;
    private Optional<Voter> leader = Optional.empty();
    private long term;
    /// The last term in which a command was too large to leave the leader. Its heartbeats have their own connection.
    private long stuckTerm;

    private static final class Voter {
        final SimNode node;
        QuorumRole role = new QuorumRole.Searching();
        /// When it last heard its leader, or as the leader a follower.
        long heardMicros;

        long timeoutMicros;
        Optional<Voter> followed = Optional.empty();
        Optional<FormerLeader> former = Optional.empty();
        /// The end of its log, which survives a crash.
        int position;

        Voter(SimNode node) {
            this.node = node;
        }

        void become(QuorumRole next) {
            if (!next.equals(role)) {
                role = next;
                node.life().flatMap(SimLife::member).ifPresent(SimMember::roleChanged);
            }
        }

        boolean runs() {
            return node.isRunning() && !node.isPaused();
        }
    }

    SimRaft(ClusterSim cluster, int voters) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.random = world.random("raft");
        this.voters = cluster.nodes().stream().limit(voters).map(Voter::new).toList();
    }

    /// Gives all voters the log so far. The first of them that runs wins the first election.
    void start() {
        voters.forEach(voter -> voter.position = cluster.metadata.length() - 1);
        tick();
    }

    List<SimNode> voters() {
        return voters.stream().map(voter -> voter.node).toList();
    }

    private Voter voter(SimLife life) {
        return voters.get(life.number() - 1);
    }

    QuorumRole role(SimLife life) {
        return voter(life).role;
    }

    int position(SimLife life) {
        return voter(life).position;
    }

    private void tick() {
        world.after(TICK_MICROS, this::tick);
        replicate();
        for (var voter : voters) {
            if (!voter.node.isRunning() || (voter.runs() && hasTimedOut(voter))) {
                voter.become(new QuorumRole.Searching());
                leader = leader.filter(other -> !other.equals(voter));
            }
        }
        voters.stream().filter(this::wins).findFirst().ifPresent(this::elect);
    }

    private void elect(Voter winner) {
        world.say(() -> winner.node + " leads the quorum");
        winner.former = winner.followed.map(last -> new FormerLeader(
                last.node.id(), (world.nowMicros() - winner.heardMicros) / 1000, !last.node.isRunning()));
        winner.followed = Optional.empty();
        winner.become(new QuorumRole.Active(++term));
        leader = Optional.of(winner);
        hear(winner);
        replicate();
    }

    Optional<FormerLeader> formerLeader(SimLife life) {
        return voter(life).former;
    }

    /// The leader lets a follower stand without a pre-vote, and learns of the new term from its answer.
    void handOver(SimLife life) {
        var own = voter(life);
        life.after(
                TICK_MICROS,
                () -> leader.filter(own::equals)
                        .flatMap(_ -> called(own).stream()
                                .filter(this::reachesMajority)
                                .findFirst())
                        .ifPresent(heir -> {
                            replicate();
                            own.become(new QuorumRole.Searching());
                            elect(heir);
                        }));
    }

    private boolean hasTimedOut(Voter voter) {
        var isLeaderGone = voter.followed.filter(last -> !last.node.isRunning()).isPresent();
        return world.nowMicros() - voter.heardMicros > (isLeaderGone ? LEADER_GONE_MICROS : voter.timeoutMicros);
    }

    private boolean wins(Voter candidate) {
        return candidate.role instanceof QuorumRole.Searching
                && candidate.position == cluster.metadata.length() - 1
                && candidate.runs()
                && isMajorityWith(called(candidate).stream()
                        .filter(other -> other.role instanceof QuorumRole.Searching)
                        .count());
    }

    private boolean isMajorityWith(long others) {
        return 2 * (others + 1) > voters.size();
    }

    private boolean reachesMajority(Voter voter) {
        return voter.runs() && isMajorityWith(called(voter).size());
    }

    /// Returns the other voters that answer a voter's calls.
    private List<Voter> called(Voter caller) {
        return voters.stream()
                .filter(other -> !other.equals(caller) && caller.runs() && other.runs())
                .filter(other -> !cluster.network.isSilent(caller.node.number(), other.node.number()))
                .toList();
    }

    private void replicate() {
        leader.ifPresent(own -> called(own).forEach(follower -> {
            follower.become(new QuorumRole.Following(own.node.id()));
            follower.followed = Optional.of(own);
            hear(follower);
        }));
        leader.filter(this::reachesMajority).ifPresent(this::hear);
    }

    private void hear(Voter voter) {
        voter.heardMicros = world.nowMicros();
        voter.timeoutMicros = voter.role instanceof QuorumRole.Active
                ? STEP_DOWN_MICROS
                : random.nextLong(ELECTION_MICROS / 2, 2 * ELECTION_MICROS);
        voter.position = cluster.metadata.length() - 1;
        voter.node.life().flatMap(SimLife::member).ifPresent(member -> member.apply(voter.position));
    }

    CompletableFuture<Submission> submit(SimLife life, byte[] command) {
        if (!(role(life) instanceof QuorumRole.Active)) {
            return CompletableFuture.completedFuture(new Submission.NotAppended("this member does not lead"));
        }
        if (cluster.network.wires.loses(life.number(), command.length)) {
            stuckTerm = term;
        }
        return confirmed(life, () -> {
                    var reply = cluster.metadata.setUp(SimControllerTasks.decode(command));
                    replicate();
                    return (Submission) new Submission.Answered(reply);
                })
                .exceptionally(_ -> new Submission.Unknown("this member leads no longer"));
    }

    private boolean isStuck(Voter own) {
        return stuckTerm == term && cluster.network.wires.loses(own.node.number(), Integer.MAX_VALUE);
    }

    /// Takes a step once a majority has confirmed this leader, and fails if the leader steps down first.
    <T> CompletableFuture<T> confirmed(SimLife life, Supplier<T> step) {
        var answer = new CompletableFuture<T>();
        var own = voter(life);
        life.spawn(() -> {
            do {
                life.sleep(COMMIT_MICROS);
            } while (leader.equals(Optional.of(own)) && (!reachesMajority(own) || isStuck(own)));
            if (leader.equals(Optional.of(own))) {
                answer.complete(step.get());
            } else {
                answer.completeExceptionally(new IllegalStateException(life + " does not lead"));
            }
        });
        return answer;
    }
}
