package io.weirlog.deploy.compatibility;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.JobResult;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.archive.Checkpoints;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// A queue with the state of feature level 5. Its topic is archived, so the backup has its delayed jobs. Its only dead
/// letter was deleted.
final class KeptReminders {
    private static final String QUEUE = "reminders";
    private static final String DEAD_TOPIC = "reminders.dead";

    /// The first job is dead, the second one is due in five minutes, and the third one in a year.
    private static final List<String> JOBS = List.of("dead", "soon", "next year");

    private KeptReminders() {}

    static void write(WeirlogClient client, int replicas) {
        var queues = client.queues();
        KeptData.create(client, QUEUE, 1, replicas, Map.of("remote.storage.enable", "true"));
        KeptData.create(client, DEAD_TOPIC, 1, replicas, Map.of());
        queues.create(
                QUEUE,
                Map.of(QUEUE, 0),
                QueueSettings.builder().deadTopic(DEAD_TOPIC).build());
        try (var producer = client.producer()) {
            producer.send(QUEUE, JOBS.getFirst()).join();
        }
        queues.settle(queues.take(QUEUE, 1, Duration.ofMinutes(1)).getFirst(), JobResult.bury("no such address"));
        await("the letter is written", () -> queues.describe(QUEUE).figures().deadLetters() == 1);
        client.admin().deleteRecords(Map.of(new PartitionRef(DEAD_TOPIC, 0), 1L));
        await("the dead job is archived", () -> Checkpoints.archivedRecords(client, QUEUE) == 1);
        queues.put(job(1), Duration.ofMinutes(5));
        queues.put(job(2), Duration.ofDays(365));
        check(client);
    }

    private static List<ProducerRecord> job(int number) {
        return List.of(ProducerRecord.of(QUEUE, JOBS.get(number)));
    }

    static void check(WeirlogClient client) {
        await(
                "the deleted letter is counted",
                () -> client.queues().status(QUEUE).deletedLetters() == 1);
        checkJobs(client);
    }

    /// Checks the part that a restore brings back too. Each job still waits, or has reached the topic.
    static void checkJobs(WeirlogClient client) {
        await(() -> "each job is there once: " + client.queues().describe(QUEUE), () -> {
            var arrived = KeptData.committedValues(client, QUEUE);
            assertEquals(JOBS.subList(0, arrived.size()), arrived);
            return arrived.size()
                            + client.queues()
                                    .describe(QUEUE)
                                    .figures()
                                    .delayed()
                                    .orElse(0)
                    == JOBS.size();
        });
    }
}
