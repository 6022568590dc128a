package io.weirlog.deploy.compatibility;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.JobResult;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.Queues;
import io.weirlog.client.WeirlogClient;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.SettleRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// A paused queue with the state of feature level 4. Its jobs have one key: the first has crashed a worker, and the
/// others are parked in a page behind it. An operator has dropped one of those.
final class KeptQueueControls {
    private static final String QUEUE = "reports";
    private static final String DEAD_TOPIC = "reports.dead";
    private static final int CRASHES_MAX = 3;
    private static final List<String> JOBS = List.of("suspect", "second", "dropped", "fourth", "last");

    private KeptQueueControls() {}

    static void write(AdminSession session, int replicas) {
        var client = session.client();
        var queues = client.queues();
        List.of(QUEUE, DEAD_TOPIC).forEach(topic -> KeptData.create(client, topic, 1, replicas, Map.of()));
        try (var producer = client.producer()) {
            JOBS.forEach(
                    job -> producer.send(ProducerRecord.of(QUEUE, "ann", job)).join());
        }
        var settings =
                QueueSettings.builder().orderByKey(true).maxCrashes(CRASHES_MAX).deadTopic(DEAD_TOPIC);
        queues.create(QUEUE, Map.of(QUEUE, 0), settings.build());
        var receipt = KeptQueue.takeReceipt(session, QUEUE);
        // The search for a job of another key parks the blocked ones.
        assertEquals(List.of(), queues.take(QUEUE, JOBS.size(), KeptData.POLL));
        queues.pause(QUEUE);
        var crash = SettleRequest.newBuilder().setQueue(QUEUE);
        crash.addSettlementsBuilder()
                .setReceipt(receipt)
                .setOutcome(JobOutcome.JOB_OUTCOME_RETRY)
                .setCrashed(true);
        session.call(channel -> QueueServiceGrpc.newBlockingStub(channel).settle(crash.build()));
        assertTrue(queues.drop(QUEUE, new PartitionRef(QUEUE, 0), JOBS.indexOf("dropped")));
        awaitFigures(queues, 1);
    }

    /// Checks the part that a restore brings back too.
    static void checkSettings(WeirlogClient client) {
        var status = client.queues().status(QUEUE);
        assertTrue(status.paused());
        assertEquals(OptionalInt.of(CRASHES_MAX), status.maxCrashes());
        assertEquals(300, status.description().settings().maxAttempts());
    }

    /// Resumes the queue, and works it off. The last job's letter is written with the rights that the release stored.
    static void goOn(WeirlogClient client) {
        var queues = client.queues();
        checkSettings(client);
        awaitFigures(queues, 1);
        assertEquals(List.of(), queues.take(QUEUE, 1, KeptData.POLL));
        queues.resume(QUEUE);
        var worked = new ArrayList<String>();
        await(() -> "the last job follows " + worked, () -> {
            for (var job : queues.take(QUEUE, JOBS.size(), KeptData.POLL)) {
                assertEquals(worked.isEmpty(), job.suspect(), job::text);
                worked.add(job.text());
                queues.settle(job, job.text().equals("last") ? JobResult.bury("too late") : JobResult.done());
            }
            return worked.contains("last");
        });
        assertEquals(List.of("suspect", "second", "fourth", "last"), worked);
        await(
                "the letter is written",
                () -> KeptData.committedValues(client, DEAD_TOPIC).equals(List.of("last")));
        awaitFigures(queues, 0);
    }

    private static void awaitFigures(Queues queues, int suspects) {
        await(() -> suspects + " suspects: " + queues.status(QUEUE), () -> {
            var now = queues.status(QUEUE);
            return now.suspects() == suspects
                    && now.put().equals(OptionalLong.of(JOBS.size()))
                    && now.goneBy().equals(Map.of("operator", 1L));
        });
    }
}
