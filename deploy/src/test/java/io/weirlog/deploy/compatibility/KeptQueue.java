package io.weirlog.deploy.compatibility;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.client.Job;
import io.weirlog.client.JobResult;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.Producer;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.QueueDescription;
import io.weirlog.client.QueueFigures;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.Queues;
import io.weirlog.client.WeirlogClient;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.SettleRequest;
import io.weirlog.v1.TakeRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/// A queue with jobs in every lasting state. Each job has its state as its value.
///
/// Retries and delays end by the wall clock, so the age of the data decides which of them must be handed out.
final class KeptQueue {
    private static final String QUEUE = "mail";
    private static final String DEAD_TOPIC = "mail.dead";

    /// Has the receipt of the leased job, and the time just before the waits began.
    private static final String NOTES = "jobs.txt";

    /// A coordinator that starts gives a lease its whole time again.
    private static final QueueDescription.Settings SETTINGS = new QueueDescription.Settings(
            Duration.ofHours(12), 7, Duration.ofSeconds(2), Duration.ofMinutes(3), 500, true, Optional.of(DEAD_TOPIC));

    /// The short waits outlast the writing of the data. The long ones are the longest there are.
    private static final Map<String, Duration> RETRIES =
            Map.of("short retry", Duration.ofMinutes(5), "long retry", Duration.ofDays(7));

    private static final Map<String, Duration> DELAYS =
            Map.of("short delay", Duration.ofMinutes(5), "long delay", Duration.ofDays(365));

    private static final List<String> READY = List.of("released", "kicked", "ready");
    private static final String LEASED = "leased";
    private static final String BLOCKED = "blocked";
    private static final int LETTER_BYTES_MAX = 1_024;

    private KeptQueue() {}

    static void write(AdminSession session, int replicas, Path folder) throws IOException {
        var client = session.client();
        var queues = client.queues();
        create(client, replicas);
        try (var producer = client.producer()) {
            queues.settle(lease(queues, producer, job("done")), JobResult.done());
            producer.send(job("gone")).join();
            client.admin().deleteRecords(Map.of(new PartitionRef(QUEUE, 0), 2L));
            queues.settle(lease(queues, producer, job("kicked")), JobResult.bury("by mistake"));
            await("the first letter is written", () -> figures(queues).dead() == 1);
            queues.settle(lease(queues, producer, job("dead")), JobResult.bury("no such address"));
            // This job stays dying, because its letter is too large for the dead topic.
            var noise = new byte[2 * LETTER_BYTES_MAX];
            new Random(1).nextBytes(noise);
            queues.settle(
                    lease(queues, producer, job("dying").withHeader("noise", noise)), JobResult.bury("too large"));

            producer.send(job(LEASED)).join();
            var receipt = HexFormat.of().formatHex(takeReceipt(session, QUEUE).toByteArray());
            Files.write(folder.resolve(NOTES), List.of(receipt, Instant.now().toString()));
            RETRIES.forEach(
                    (name, wait) -> queues.settle(lease(queues, producer, job(name)), JobResult.retry("busy", wait)));
            DELAYS.forEach((name, wait) -> queues.put(List.of(job(name)), wait));
            producer.send(ProducerRecord.of(QUEUE, LEASED, BLOCKED)).join();
            queues.settle(lease(queues, producer, job("released")), JobResult.release());
            producer.send(job("ready")).join();
        }
        assertEquals(1, queues.kick(QUEUE, 1));
        awaitFigures(queues, 0);
    }

    private static void create(WeirlogClient client, int replicas) {
        KeptData.create(client, QUEUE, 1, replicas, Map.of());
        KeptData.create(
                client, DEAD_TOPIC, 1, replicas, Map.of("max.message.bytes", Integer.toString(LETTER_BYTES_MAX)));
        var settings = QueueSettings.builder()
                .lease(SETTINGS.lease())
                .maxAttempts(SETTINGS.maxAttempts())
                .backoff(SETTINGS.backoff())
                .maxBackoff(SETTINGS.maxBackoff())
                .maxOpenJobs(SETTINGS.maxOpenJobs())
                .orderByKey(SETTINGS.orderByKey())
                .deadTopic(DEAD_TOPIC);
        client.queues().create(QUEUE, Map.of(QUEUE, 3), settings.build());
    }

    private static ProducerRecord job(String name) {
        return ProducerRecord.of(QUEUE, name, name);
    }

    private static Job lease(Queues queues, Producer producer, ProducerRecord record) {
        long offset = producer.send(record).join().offset().orElseThrow();
        var taken = new ArrayList<Job>();
        await("a job is ready", () -> taken.addAll(queues.take(QUEUE, 1, KeptData.POLL)));
        assertEquals(offset, taken.getFirst().record().offset());
        return taken.getFirst();
    }

    /// The Java client does not show receipts.
    static ByteString takeReceipt(AdminSession session, String queue) {
        var take = TakeRequest.newBuilder().setQueue(queue).setMaxJobs(1);
        take.getMaxWaitBuilder().setSeconds(30);
        return session.call(channel -> QueueServiceGrpc.newBlockingStub(channel).take(take.build()))
                .getJobs(0)
                .getReceipt();
    }

    static void checkSettings(WeirlogClient client) {
        var described = client.queues().describe(QUEUE);
        assertEquals(SETTINGS, described.settings());
        assertEquals(Map.of(QUEUE, 3), described.summary().topics());
    }

    /// Waits until the coordinator has the jobs. The kick is unfinished then.
    static void awaitLoaded(WeirlogClient client) {
        awaitFigures(client.queues(), 0);
    }

    /// Works off the jobs that are due, settles the lease with the release's receipt, and kicks the dead letter.
    static void goOn(AdminSession session, Path folder) throws IOException {
        var queues = session.client().queues();
        checkSettings(session.client());
        awaitFigures(queues, 0);
        var notes = Files.readAllLines(folder.resolve(NOTES));
        var due = new HashMap<String, Instant>();
        READY.forEach(name -> due.put(name, Instant.MIN));
        for (var waits : List.of(RETRIES, DELAYS)) {
            waits.forEach(
                    (name, wait) -> due.put(name, Instant.parse(notes.getLast()).plus(wait)));
        }
        int before = due.size();
        work(queues, due);
        awaitFigures(queues, before - due.size());

        var settle = SettleRequest.newBuilder().setQueue(QUEUE).addDone(ByteString.fromHex(notes.getFirst()));
        var settled = session.call(
                channel -> QueueServiceGrpc.newBlockingStub(channel).settle(settle.build()));
        assertEquals(List.of(), settled.getRefusedList());
        assertEquals(List.of("kicked", "dead"), KeptData.committedValues(session.client(), DEAD_TOPIC));
        assertEquals(1, queues.kick(QUEUE, 10));
        due.putAll(Map.of(BLOCKED, Instant.MIN, "dead", Instant.MIN));
        work(queues, due);
    }

    /// Finishes and removes the jobs that are due. No other job may be handed out.
    private static void work(Queues queues, Map<String, Instant> due) {
        await(() -> "the due jobs are handed out: " + due, () -> {
            for (var job : queues.take(QUEUE, 10, KeptData.POLL)) {
                var time = due.remove(job.text());
                assertTrue(time != null && time.isBefore(Instant.now()), () -> job.text() + " is not due");
                assertEquals(RETRIES.containsKey(job.text()) ? 2 : 1, job.attempt(), job::text);
                queues.settle(job, JobResult.done());
            }
            return due.values().stream().allMatch(Instant.now()::isBefore);
        });
    }

    /// @param worked the jobs that were finished since the data were written
    private static void awaitFigures(Queues queues, int worked) {
        int blocked = 1;
        long untaken = READY.size() + RETRIES.size() + DELAYS.size() + blocked - (long) worked;
        await(() -> "after " + worked + " more jobs: " + figures(queues), () -> {
            var now = figures(queues);
            return now.ready() + now.waiting() + now.delayed().orElse(0) == untaken
                    && now.leased() == 1
                    && now.dying() == 1
                    && now.deadLetters() == 1
                    && now.done() == 1L + worked
                    && now.dead() == 2
                    && now.gone() == 1;
        });
    }

    private static QueueFigures figures(Queues queues) {
        return queues.describe(QUEUE).figures();
    }
}
