package io.weirlog.server.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.TopicId;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.PackedReader;
import io.weirlog.server.backup.ReaderSurvey;
import io.weirlog.server.backup.ServiceCalls;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.storage.v1.CheckpointPosition;
import io.weirlog.v1.JobOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A restore that moves a queue back, because the backup lacks the results of its last jobs.
@VirtualTime
@Tag("slow")
class RewoundQueueTest {
    private record Mail(String name, TopicId id) implements ReaderRestore.Target {
        @Override
        public boolean isPending() {
            return true;
        }

        @Override
        public boolean hasPartition(int partition) {
            return true;
        }

        @Override
        public long clamp(int partition, long offset) {
            return offset;
        }

        @Override
        public void fail(String why) {
            throw new AssertionError(why);
        }
    }

    @Test
    void itRepeatsTheFinishedJobsAndStillKnowsThatItsTopicHasGrown() {
        try (var cluster = new VirtualCluster(1, 1).startAll()) {
            var node = cluster.node(1);
            node.create("mail", 2);
            var queue = new TestQueue(node.channel, "mail")
                    .create(TestQueue.settings().setOrderByKey(true));
            node.write("mail", 0, 0, 5);
            queue.settle(JobOutcome.JOB_OUTCOME_DONE, queue.take(5).subList(1, 5));
            var calls = new ServiceCalls(node.channel, Duration.ofSeconds(5), Duration.ofSeconds(15), () -> false);
            var saved = survey(calls).unpack().toBuilder();
            // A restored topic gets all its partitions at once, so only the checkpoint knows of the growth.
            saved.getPositionsBuilderList().stream()
                    .filter(CheckpointPosition.Builder::hasProgress)
                    .forEach(one -> one.getProgressBuilder().setPartitionsBefore(1));
            var mail = new Mail("mail", node.image().topic("mail").orElseThrow().id());
            var restore = new ReaderRestore(
                    calls,
                    PackedReader.of(saved.build()),
                    id -> Optional.of(mail).filter(_ -> id.equals(Uuids.bytes(mail.id()))));

            restore.lowerTo(Map.of(), _ -> Optional.of(CheckpointPosition.getDefaultInstance()));
            assertEquals(Optional.empty(), restore.seekQueue());

            assertEquals(5, queue.take(5).size());
            assertEquals(List.of(), queue.poll());
            assertTrue(survey(calls).unpack().getPositionsList().stream()
                    .anyMatch(one -> one.getProgress().getPartitionsBefore() == 1));
        }
    }

    private static PackedReader survey(ServiceCalls calls) {
        return new ReaderSurvey(calls, ReaderSurvey.Purpose.MIRROR).allQueues().getFirst();
    }
}
