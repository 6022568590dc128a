package io.weirlog.cli.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.Console;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.JobResult;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.fixture.Await;
import io.weirlog.server.fixture.NodeSetup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The clients know only the site that is demoted.
@Tag("slow")
class DemotedSiteClientsTest {
    private static final Duration POLL = Duration.ofMillis(50);

    @Test
    void idleConsumersAndWorkersAreTold(@TempDir Path folder) throws Exception {
        try (var node = NodeSetup.in(folder.resolve("node")).start();
                var client = WeirlogClient.connect(node.clientAddress())) {
            client.queues().create("jobs");
            client.queues().put(List.of(ProducerRecord.of("jobs", "one")));
            var handled = new AtomicInteger();
            var worker = client.worker("jobs", _ -> JobResult.done());
            var group = GroupOptions.builder("readers").topic("jobs").start(StartAt.earliest());
            var member = client.process(group.build(), (records, _) -> handled.addAndGet(records.size()));
            var reader = client.consumer(ConsumerOptions.builder()
                    .topic("jobs")
                    .start(StartAt.earliest())
                    .build());
            Await.await(() -> !reader.poll(POLL).isEmpty());
            Await.await(() -> handled.get() == 1 && worker.settled() == 1);

            Console.run("mirror", "demote", "--yes", "-b", node.clientAddress()).succeeded();

            for (var ended : List.of(worker.ended(), member.ended())) {
                Await.await(ended::isDone);
                assertNotPrimary(
                        assertThrows(CompletionException.class, ended::join).getCause());
            }
            assertNotPrimary(assertThrows(
                    WeirlogException.class,
                    () -> Await.await(() -> !reader.poll(POLL).isEmpty())));
            Await.await(
                    "the reader may still read there", () -> reader.poll(POLL).isEmpty() && reader.caughtUp());

            assertRehearsal(folder, node.clientAddress(), "true", 1, "not in a rehearsal");
            assertRehearsal(folder, node.clientAddress(), "yes", 2, "WEIRLOG_REHEARSAL must be true or false");
            assertRehearsal(folder, node.clientAddress(), "false", 0, "");
        }
    }

    private static void assertNotPrimary(@Nullable Throwable thrown) {
        var failure = assertInstanceOf(WeirlogException.class, thrown);
        assertEquals("true", failure.metadata().get("not_primary"), failure.getMessage());
    }

    private static void assertRehearsal(Path folder, String address, String value, int exitCode, String error)
            throws Exception {
        var file = Files.writeString(
                folder.resolve("site.env"), "WEIRLOG_BOOTSTRAP_SERVER=" + address + " WEIRLOG_REHEARSAL=" + value);
        var listed = Console.run("topic", "list", "--connection", file.toString());
        assertEquals(exitCode, listed.code(), listed.err());
        assertTrue(listed.err().contains(error), listed.err());
    }
}
