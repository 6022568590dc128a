package io.weirlog.deploy.compatibility;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.ProducerRecord;
import io.weirlog.client.RestoreOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.archive.Checkpoints;
import io.weirlog.deploy.cluster.ServerProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Timeout(1500)
@Needs(Tool.RELEASED_VERSION)
class AdoptedReleaseTest {
    private static final String TOPIC = "orders";

    @Test
    void anAdoptionStopsAClusterThatKnowsNoSuccessors(@TempDir Path folder) throws Exception {
        var release = Released.V0_3_0.prefix();
        var settings = new ArrayList<>(KeptArchive.settings(folder));
        settings.add("http.port=off");
        try (var servers = new ServerProcesses(folder, 1, _ -> "127.94.9.1", _ -> release, settings);
                var nodes = new NodesInProcess(folder.resolve("next"), 1, _ -> "127.94.9.2", settings)) {
            servers.startAll();
            try (var old = WeirlogClient.connect(servers.address(1));
                    var next = WeirlogClient.connect(nodes.awaitAddresses().getFirst());
                    var producer = old.producer()) {
                Checkpoints.awaitStore(old);
                Checkpoints.awaitStore(next);
                KeptData.create(old, TOPIC, 1, 1, Map.of("remote.storage.enable", "true"));
                producer.send(ProducerRecord.of(TOPIC, "before")).join();
                await(() -> Checkpoints.archivedRecords(old, TOPIC) == 1);
                Checkpoints.awaitCurrent(old);
                next.backups().restore(RestoreOptions.cluster("processes"), Duration.ofMinutes(1), _ -> {});

                next.backups().adopt("processes", true);

                producer.send(ProducerRecord.of(TOPIC, "after")).join();
                await(
                        "a refused upload",
                        () -> old.admin()
                                .describeArchive(Optional.of(TOPIC))
                                .getTopics(0)
                                .getProblem()
                                .contains("marker"));
                assertEquals(1, Checkpoints.archivedRecords(old, TOPIC));
                assertEquals(List.of("before"), KeptData.committedValues(next, TOPIC));
            }
        }
    }
}
