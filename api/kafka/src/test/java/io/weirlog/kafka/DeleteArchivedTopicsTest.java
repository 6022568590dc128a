package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Deadline;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.request.ArchiveWaitLimit;
import io.weirlog.v1.DeleteTopicRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `AdminCallsTest` shows that the deletions of one request share a limit for their waits. Here a node obeys it.
@Tag("slow")
@Timeout(240)
class DeleteArchivedTopicsTest {
    /// Without a limit, each deletion waits at least this long for a failing upload.
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /// A pause of the machine can delay a deletion, but not this many.
    private static final int ATTEMPTS = 10;

    @Test
    void topicsAreDeletedWithinTheLimitOfTheirWaitsWhileTheStoreIsDown(@TempDir Path folder) throws Exception {
        var store = Files.createDirectory(folder.resolve("store"));
        // A request works on 32 topics at a time, so the last ones follow a failed upload.
        var names = IntStream.range(0, ATTEMPTS + 33).mapToObj(n -> "t" + n).toList();
        var configs = Map.of("remote.storage.enable", "true", "segment.index.bytes", "1024");
        try (var node = KafkaSetup.in(folder.resolve("data"))
                        .with(ArchiveKeys.ARCHIVE_URL, store.toString())
                        .start();
                var admin = Admins.of(node)) {
            admin.createTopics(names.stream()
                            .map(name -> new NewTopic(name, 1, (short) 1).configs(configs))
                            .toList())
                    .all()
                    .get();
            Files.move(store, folder.resolve("unmounted"));
            names.forEach(name -> node.appendToLeader(name, 0, "last"));

            admin.deleteTopics(names.subList(ATTEMPTS, names.size())).all().get();
            var left = names.subList(0, ATTEMPTS);
            assertEquals(Set.copyOf(left), admin.listTopics().names().get());

            assertTrue(left.stream()
                    .anyMatch(name -> deleteAfterTheLimit(node, name).compareTo(PATIENCE) < 0));
        }
    }

    /// Returns how long the deletion took.
    private static Duration deleteAfterTheLimit(TestNode node, String name) {
        long startNanos = System.nanoTime();
        var answer = node.admin()
                .withInterceptors(ArchiveWaitLimit.until(Deadline.after(0, TimeUnit.SECONDS)))
                .deleteTopic(DeleteTopicRequest.newBuilder().setName(name).build());
        assertNotEquals("", answer.getArchiveProblem());
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }
}
