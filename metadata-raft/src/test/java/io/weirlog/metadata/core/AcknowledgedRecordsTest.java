package io.weirlog.metadata.core;

import static io.weirlog.metadata.RegistrationBuilder.registration;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.command.IsrChange;
import io.weirlog.metadata.command.IsrResult;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.image.PartitionImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Random histories of a partition whose brokers are killed, lose power or disks, come back, join and leave the
/// in-sync set. Beside the machine, a model knows which records each disk holds and which were acknowledged.
/// Whoever the metadata trust must hold all of these (R2, R10, R11).
class AcknowledgedRecordsTest {
    /// More of them make a longer search: `-Dweirlog.seeds=1000000`.
    private static final int SEEDS = Integer.getInteger("weirlog.seeds", 20_000);

    private static final int STEPS = 80;

    @Test
    void whoeverIsTrustedHoldsThem() {
        runSeeds(800);
    }

    @Test
    @Tag("long")
    void whoeverIsTrustedHoldsThemWithAllSeeds() {
        runSeeds(SEEDS);
    }

    private void runSeeds(int seeds) {
        var counts = new TreeMap<String, Integer>();
        for (long seed = 0; seed < seeds; seed++) {
            var history = new History(seed, counts);
            try {
                history.run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        "seed " + seed + ": " + e.getMessage() + "\n" + String.join("\n", history.story), e);
            }
        }
        System.out.println(seeds + " histories: " + counts);
        assertEquals(
                List.of(),
                counts.entrySet().stream()
                        .filter(count -> count.getValue() < seeds / 20)
                        .toList(),
                "these hardly happened");
    }

    private static final class Replica {
        final int id;
        List<Integer> log = List.of();
        /// How many of its records would survive a loss of power.
        int synced;
        int boots;
        int disks;
        boolean up = true;
        Optional<BrokerEpoch> cleanlyStopped = Optional.empty();

        Replica(int id) {
            this.id = id;
        }

        void cut(int end) {
            log = log.subList(0, end);
            synced = Math.min(synced, end);
        }
    }

    private static final class History {
        private final Random random;
        private final Map<String, Integer> counts;
        private final Cluster cluster = new Cluster();
        private final TreeMap<Integer, Replica> replicas = new TreeMap<>();
        private final Set<Integer> acknowledged = new HashSet<>();
        private final List<String> story = new ArrayList<>();
        private final boolean cached;
        private final int minInSync;
        private int written;

        History(long seed, Map<String, Integer> counts) {
            this.random = new Random(seed);
            this.counts = counts;
            this.cached = random.nextBoolean();
            this.minInSync = 1 + random.nextInt(2);
        }

        void run() {
            int factor = 2 + random.nextInt(3);
            cluster.raiseLevel(2);
            for (int id = 1; id <= factor; id++) {
                var replica = new Replica(id);
                replicas.put(id, replica);
                register(replica);
                cluster.unfence(id);
            }
            cluster.accepted(new MetadataCommand.CreateTopic(
                    Commands.request(),
                    "t",
                    new TopicId(new UUID(1, 1)),
                    1,
                    factor,
                    Map.of(
                            "durability",
                            cached ? "page-cache" : "fsync",
                            "min.insync.replicas",
                            Integer.toString(minInSync))));
            for (int step = 0; step < STEPS && !isGivenUp(); step++) {
                step();
                check();
            }
        }

        /// All replicas that held everything have lost some: only an unclean election goes on from there.
        private boolean isGivenUp() {
            return partition().inSyncReplicas().isEmpty()
                    && partition().eligibleLeaderReplicas().isEmpty();
        }

        private void step() {
            var replica = replica(1 + random.nextInt(replicas.size()));
            switch (random.nextInt(30)) {
                case 0 -> die(replica, false);
                case 1 -> die(replica, true);
                case 2 -> {
                    boolean power = random.nextBoolean();
                    replicas.values().stream()
                            .filter(_ -> random.nextInt(5) > 0)
                            .forEach(each -> die(each, power));
                }
                case 3 -> stopCleanly(replica);
                case 4, 5 -> fenceTheDead();
                case 6, 7, 8, 9 -> comeBack(replica);
                case 10, 11, 12 -> join(replica);
                case 13 -> shrink(replica);
                case 14 -> fail(replica);
                default -> write();
            }
        }

        // What happens to the brokers.

        private void die(Replica replica, boolean power) {
            if (!replica.up) {
                return;
            }
            replica.up = false;
            if (power) {
                replica.boots++;
                replica.cut(replica.synced + random.nextInt(replica.log.size() - replica.synced + 1));
            }
            say(power ? "lost power" : "killed", replica);
        }

        private void stopCleanly(Replica replica) {
            if (replica.up && !isFenced(replica)) {
                cluster.drain(replica.id);
                replica.synced = replica.log.size();
                replica.cleanlyStopped = Optional.of(cluster.epoch(replica.id));
                replica.up = false;
                cluster.fence(replica.id);
                say("stopped cleanly", replica);
            }
        }

        /// All that are gone at once, or one of them.
        private void fenceTheDead() {
            var dead = replicas.values().stream()
                    .filter(replica -> !replica.up && !isFenced(replica))
                    .map(replica -> new MetadataCommand.BrokerLife(new BrokerId(replica.id), cluster.epoch(replica.id)))
                    .toList();
            if (!dead.isEmpty()) {
                var lives = random.nextInt(4) == 0 ? dead.subList(0, 1) : dead;
                cluster.accepted(new MetadataCommand.FenceBrokers(Commands.request(), lives));
                say(lives.size() == 1 ? "fenced" : "fenced together", lives);
            }
        }

        private void comeBack(Replica replica) {
            if (replica.up) {
                return;
            }
            switch (random.nextInt(20)) {
                case 0 -> {
                    replica.disks += 2;
                    replica.cut(0);
                    replica.cleanlyStopped = Optional.empty();
                    say("wiped", replica);
                }
                case 1 -> {
                    replica.disks++;
                    if (random.nextBoolean()) {
                        replica.cut(0);
                    }
                    say("lost one of two disks", replica);
                }
                default -> {}
            }
            if (!isFenced(replica)) {
                cluster.fence(replica.id);
            }
            replica.up = true;
            register(replica);
            say("registered", replica);
            check();
            cluster.unfence(replica.id);
        }

        private void register(Replica replica) {
            cluster.accepted(registration(
                            replica.id, new UUID(7, cluster.state().index()))
                    .fenced(true)
                    .cleanlyStopped(replica.cleanlyStopped)
                    .directories(List.of(new UUID(replica.id, replica.disks), new UUID(replica.id, replica.disks + 1)))
                    .bootId(Optional.of(new UUID(9, replica.boots)))
                    .build());
            replica.cleanlyStopped = Optional.empty();
        }

        // What the leader does.

        /// At worst, the leader acknowledges at once what only its in-sync replicas have.
        private void write() {
            leader().ifPresent(leader -> {
                var inSync = inSync();
                int record = ++written;
                var log = new ArrayList<>(leader.log);
                log.add(record);
                leader.log = List.copyOf(log);
                boolean reached = inSync.stream().allMatch(member -> member.up);
                inSync.stream().filter(member -> member.up).forEach(member -> {
                    copy(leader, member);
                    if (!cached || random.nextInt(4) == 0) {
                        member.synced = member.log.size();
                    }
                });
                if (reached && inSync.size() >= minInSync) {
                    acknowledged.add(record);
                    say("acknowledged", record);
                }
            });
        }

        private static void copy(Replica leader, Replica follower) {
            int common = 0;
            while (common < Math.min(leader.log.size(), follower.log.size())
                    && leader.log.get(common).equals(follower.log.get(common))) {
                common++;
            }
            follower.synced = Math.min(follower.synced, common);
            follower.log = leader.log;
        }

        private void join(Replica replica) {
            leader().filter(_ -> replica.up && !isFenced(replica)).ifPresent(leader -> {
                copy(leader, replica);
                if (!cached) {
                    replica.synced = replica.log.size();
                }
                var wanted = new HashSet<>(inSyncIds());
                if (wanted.add(replica.id)) {
                    alter(leader, wanted);
                    say("joined", replica);
                }
            });
        }

        private void shrink(Replica replica) {
            leader().filter(leader -> leader != replica).ifPresent(leader -> {
                var wanted = new HashSet<>(inSyncIds());
                if (wanted.remove(replica.id)) {
                    alter(leader, wanted);
                    say("left out", replica);
                }
            });
        }

        /// Its log has failed: what is in it counts no more, if the controller lets it go.
        private void fail(Replica replica) {
            if (replica.up && !isFenced(replica)) {
                var others = new HashSet<>(inSyncIds());
                others.remove(replica.id);
                if (alter(replica, others)) {
                    replica.cut(0);
                    say("failed", replica);
                }
            }
        }

        private boolean alter(Replica asking, Set<Integer> inSync) {
            var members = inSync.stream()
                    .map(id -> new IsrChange.Member(new BrokerId(id), cluster.epoch(id)))
                    .toList();
            var change = new IsrChange(
                    new TopicPartition(cluster.topic().id(), 0),
                    partition().leaderEpoch(),
                    partition().partitionEpoch(),
                    members);
            var reply = cluster.accepted(new MetadataCommand.AlterIsr(
                            Commands.request(), new BrokerId(asking.id), cluster.epoch(asking.id), List.of(change)))
                    .reply();
            return reply instanceof MetadataReply.IsrAltered(var results, var _)
                    && results.getFirst() instanceof IsrResult.Altered;
        }

        // What must hold.

        private void check() {
            var partition = partition();
            var trusted = new HashSet<>(partition.inSyncReplicas());
            trusted.addAll(partition.eligibleLeaderReplicas());
            for (var id : trusted) {
                var replica = replica(id.value());
                // What a dead one has lost comes out when it registers again.
                assertTrue(
                        !replica.up || replica.log.containsAll(acknowledged),
                        () -> "R2: replica " + id + " lacks acknowledged records: " + partition);
            }
            assertEquals(
                    trusted.stream().anyMatch(id -> !isFenced(replica(id.value()))),
                    partition.leader().isPresent(),
                    () -> "whoever holds everything leads: " + partition);
            if (partition.inSyncReplicas().size() >= Math.min(minInSync, replicas.size())) {
                assertEquals(List.of(), partition.eligibleLeaderReplicas(), "R11");
            }
            if (partition.leader().isEmpty()) {
                counts.merge("no leader", 1, Integer::sum);
            }
            if (!partition.eligibleLeaderReplicas().isEmpty()) {
                counts.merge("eligible replicas", 1, Integer::sum);
            }
        }

        private PartitionImage partition() {
            return cluster.partition();
        }

        private List<Integer> inSyncIds() {
            return partition().inSyncReplicas().stream().map(BrokerId::value).toList();
        }

        private List<Replica> inSync() {
            return inSyncIds().stream().map(this::replica).toList();
        }

        private Optional<Replica> leader() {
            return partition().leader().map(id -> replica(id.value())).filter(leader -> leader.up);
        }

        private boolean isFenced(Replica replica) {
            return Objects.requireNonNull(cluster.state().brokers().get(new BrokerId(replica.id)))
                    .fenced();
        }

        private Replica replica(int id) {
            return Objects.requireNonNull(replicas.get(id));
        }

        private void say(String what, Object whom) {
            counts.merge(what, 1, Integer::sum);
            story.add(what + ": "
                    + (whom instanceof Replica replica ? replica.id + " with " + replica.log : whom.toString()));
        }
    }
}
