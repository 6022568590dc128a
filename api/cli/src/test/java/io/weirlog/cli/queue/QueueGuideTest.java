package io.weirlog.cli.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.JobResult;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.client.WorkerOptions;
import io.weirlog.fixture.Await;
import io.weirlog.v1.ErrorReason;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Runs the Java snippets and the HTTP requests of the page on queues.
class QueueGuideTest extends QueueNode {
    private static final Path GUIDE = Path.of("../../docs/guides/queues.md");
    private static final Path THIS = Path.of("src/test/java/io/weirlog/cli/queue/QueueGuideTest.java");

    private final List<String> mails = new CopyOnWriteArrayList<>();

    @Test
    void everySnippetIsRunHere() throws Exception {
        var here = Files.readString(THIS).replaceAll("\\s+", "").replace("node.clientAddress()", "\"127.0.0.1:7171\"");
        var snippets = Pattern.compile("(?s)```java\n(.*?)```")
                .matcher(Files.readString(GUIDE))
                .results()
                .toList();
        assertEquals(3, snippets.size());
        snippets.forEach(snippet -> assertTrue(here.contains(snippet.group(1).replaceAll("\\s+", "")), snippet::group));
    }

    private void firstWorker() {
        try (var client = WeirlogClient.connect(node.clientAddress())) {
            client.queues().create("mail");
            client.queues().put(List.of(ProducerRecord.of("mail", "ann@example.org")));
            var worker = client.worker("mail", job -> {
                sendMail(job.text()); // An exception retries the job.
                return JobResult.done();
            });
            worker.ended().join();
        }
    }

    private void sendMail(String address) {
        mails.add(address);
    }

    @Test
    void theFirstWorkerRunsUntilItsQueueIsDeleted() throws Exception {
        var program = CompletableFuture.runAsync(this::firstWorker, Thread::startVirtualThread);
        Await.await(() -> !mails.isEmpty() || program.isDone());
        assertEquals(List.of("ann@example.org"), mails, program::toString);
        awaitJobs("mail", jobs -> jobs.done() == 1);
        queues.delete("mail");
        var end = assertThrows(ExecutionException.class, program::get).getCause();
        assertEquals(
                ErrorReason.ERROR_REASON_UNKNOWN_QUEUE,
                assertInstanceOf(WeirlogException.class, end).reason());

        done("queue create mail --from latest");
        var answer = "";
        for (var curl : Pattern.compile("curl .* -d '(.*)' http://[^/]+(.*)")
                .matcher(Files.readString(GUIDE))
                .results()
                .toList()) {
            answer = http(200, curl.group(2), curl.group(1));
        }
        assertContains("\"value\":\"cat@example.org\"", answer);
    }

    private static boolean resize(String image) {
        return !image.startsWith("busy");
    }

    @Test
    void aHandlerChoosesTheOutcome() {
        create("images", "a.png", "busy.png", "b.txt");
        var options = WorkerOptions.builder("images").concurrency(8).build();
        var worker = client.worker(options, job -> {
            if (!job.text().endsWith(".png")) {
                return JobResult.bury("not an image");
            }
            return resize(job.text()) ? JobResult.done() : JobResult.retry("storage is busy", Duration.ofMinutes(1));
        });
        try (worker) {
            awaitJobs("images", jobs -> jobs.done() == 1 && jobs.waiting() == 1 && jobs.deadLetters() == 1);
        }
        assertEquals(3, worker.settled());
    }

    @Test
    void resultsAreWrittenWithTheSettlement() {
        create("orders", "a lamp");
        create("invoices");
        var worker =
                client.worker("orders", job -> JobResult.doneWith(List.of(ProducerRecord.of("invoices", job.text()))));
        try (worker) {
            assertEquals("a lamp", done("queue work invoices -n 1", "--", "cat"));
            awaitJobs("orders", jobs -> jobs.done() == 1 && jobs.unfinished() == 0);
        }
    }
}
