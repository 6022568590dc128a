package io.weirlog.replication.core;

import static io.weirlog.replication.core.CompactedReplicas.MEMORY;
import static io.weirlog.replication.core.CompactedReplicas.NOW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogConfig;
import io.weirlog.log.OwnerThread;
import io.weirlog.log.PartitionIdentity;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.fault.FaultyStorage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Three real logs under random appends, cleanings, interruptions and elections, some of them kept by an older
/// program in between: in the end each holds what the list of all committed records says.
///
/// The long run is `-Dweirlog.deletes.seeds=10000`.
class DeletedKeysModelTest {
    private static final int SEEDS = Integer.getInteger("weirlog.deletes.seeds", 150);
    private static final int STEPS = 80;
    private static final int KEYS = 20;
    private static final long HOUR = 3_600_000;
    private static final PartitionIdentity IDENTITY =
            new PartitionIdentity("t", new TopicPartition(new TopicId(new UUID(0, 1)), 0));
    private static final LogConfig CONFIG = LogConfig.builder()
            .compacted(true)
            .deleting(false)
            .segmentBytes(600)
            .segmentIndexBytes(400)
            .fileDeleteDelayMillis(0)
            .build();

    private static final class Replica implements OwnerThread {
        final FaultyStorage disk = new FaultyStorage(0);
        PartitionLog log;
        /// All records of the log, as they were written.
        List<String> written = new ArrayList<>();
        /// Followers of this one, if it leads.
        final Set<Replica> following = new HashSet<>();

        Replica() throws Exception {
            disk.createDirectories(Path.of("/data"));
            log = open();
        }

        private PartitionLog open() throws Exception {
            return PartitionLog.open(disk, Path.of("/data/t-0"), IDENTITY, CONFIG);
        }

        /// An older program has had the log, and has dropped and noted nothing.
        void keptByOlderProgram(Offset highWatermark) throws Exception {
            log.close();
            disk.delete(Path.of("/data/t-0/dropped-deletes"));
            log = open();
            log.compaction().deletes().noteUpTo(highWatermark);
        }

        @Override
        public void run(Step step) throws java.io.IOException {
            step.run();
        }

        @Override
        public Offset copiedEnd() {
            return following.stream()
                    .map(follower -> follower.log.logEndOffset())
                    .min(Offset::compareTo)
                    .orElse(log.logEndOffset());
        }
    }

    private static final class Cluster {
        final Random random;
        final List<Replica> replicas = List.of(newReplica(), newReplica(), newReplica());
        final Set<Replica> inSync = new HashSet<>(replicas);
        /// Who has followed the leader in its epoch: before that a replica's end says nothing.
        final Set<Replica> heard = new HashSet<>();

        Replica leader = replicas.getFirst();
        Offset highWatermark = Offset.ZERO;
        int epoch = 1;
        long now = NOW;

        Cluster(long seed) {
            this.random = new Random(seed);
        }

        private static Replica newReplica() {
            try {
                return new Replica();
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        }

        private Offset highWatermark() {
            heard.add(leader);
            if (heard.containsAll(inSync)) {
                var common = inSync.stream()
                        .map(replica -> replica.log.logEndOffset())
                        .min(Offset::compareTo)
                        .orElseThrow();
                highWatermark = common.isAfter(highWatermark) ? common : highWatermark;
            }
            return highWatermark;
        }

        void step() throws Exception {
            var replica = replicas.get(random.nextInt(replicas.size()));
            now += random.nextLong(20 * HOUR);
            switch (random.nextInt(12)) {
                case 0, 1, 2, 3 -> append();
                case 4, 5, 6 -> follow(replica, 1 + random.nextInt(5));
                case 7, 8, 9 -> replica.log.compaction().clean(replica, MEMORY, bytes -> {}, watermarkOf(replica), now);
                case 10 -> leave(replica);
                default -> elect(replica);
            }
            if (random.nextInt(40) == 0) {
                replica.keptByOlderProgram(watermarkOf(replica));
            }
        }

        private Offset watermarkOf(Replica replica) {
            if (!replica.equals(leader) && !leader.following.contains(replica)) {
                return Offset.ZERO;
            }
            var end = replica.log.logEndOffset();
            return end.isBefore(highWatermark()) ? end : highWatermark();
        }

        private void append() throws Exception {
            for (var i = random.nextInt(4); i >= 0; i--) {
                var key = "k" + random.nextInt(KEYS);
                var record = random.nextInt(3) == 0 ? key : key + "=" + leader.written.size();
                CompactedReplicas.append(leader.log, new LeaderEpoch(epoch), record);
                leader.written.add(record);
            }
        }

        void follow(Replica replica, int batches) throws Exception {
            if (replica.equals(leader)) {
                return;
            }
            if (leader.following.add(replica)) {
                CompactedReplicas.follow(leader.log, replica.log, 0);
                assertTrue(
                        !inSync.contains(replica) || !replica.log.logEndOffset().isBefore(highWatermark),
                        "a replica in sync lost what was committed");
                heard.add(replica);
            }
            CompactedReplicas.copy(leader.log, replica.log, batches);
            var end = (int) replica.log.logEndOffset().value();
            replica.written = new ArrayList<>(leader.written.subList(0, end));
            if (replica.log.logEndOffset().equals(leader.log.logEndOffset())) {
                inSync.add(replica);
            }
        }

        private void leave(Replica replica) {
            leader.following.remove(replica);
            if (!replica.equals(leader) && random.nextBoolean()) {
                inSync.remove(replica);
            }
        }

        private void elect(Replica replica) throws Exception {
            if (!inSync.contains(replica)) {
                return;
            }
            var _ = highWatermark();
            leader.following.clear();
            heard.clear();
            leader = replica;
            epoch++;
            leader.log.beginEpoch(new LeaderEpoch(epoch));
        }

        Map<String, String> expected() {
            var expected = new TreeMap<String, String>();
            for (var record : leader.written) {
                var parts = record.split("=", 2);
                if (parts.length == 1) {
                    expected.remove(parts[0]);
                } else {
                    expected.put(parts[0], parts[1]);
                }
            }
            return expected;
        }
    }

    @Test
    void allHoldWhatWasCommittedAndNothingElse() throws Exception {
        runSeeds(30);
    }

    @Test
    @Tag("long")
    void allHoldWhatWasCommittedAndNothingElseWithAllSeeds() throws Exception {
        runSeeds(SEEDS);
    }

    private void runSeeds(int seeds) throws Exception {
        for (var seed = 0; seed < seeds; seed++) {
            var cluster = new Cluster(seed);
            try {
                for (var i = 0; i < STEPS; i++) {
                    cluster.step();
                }
                for (var replica : cluster.replicas) {
                    cluster.follow(replica, Integer.MAX_VALUE);
                    assertEquals(cluster.expected(), CompactedReplicas.contents(replica.log));
                }
            } catch (Throwable e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }
}
