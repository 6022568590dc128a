package io.weirlog.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.cluster.ServerProcesses;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The console as the owner of a consumer uses it, in a browser.
@Timeout(480)
@Tag("side-by-side")
@Tag("long")
class ConsoleOwnersTest {
    @TempDir
    private Path folder;

    @Test
    @Needs({Tool.BROWSER, Tool.KAFKA_JS})
    void aStuckConsumerAndAKilledBrokerAreFound() throws Exception {
        var network = "127.68." + Networks.claim() + ".";
        var settings = List.of(
                "http.port=7180",
                "http.records.enable=true",
                "kafka.port=9092",
                "metrics.group.lag.interval=2s",
                "broker.session.timeout.ms=8000");
        var pictures = folder.resolve("pictures");
        try (var servers = new ServerProcesses(folder, 3, id -> network + id, _ -> List.of(), settings)) {
            servers.startAll();
            var command = "node incident.js http://%1$s:7180/ %2$s %1$s:9092 %3$d"
                    .formatted(network + 3, pictures, servers.run(3).pid());
            try (var browser = Run.shell(command, Repository.ROOT.resolve("deploy/console"))) {
                assertEquals(
                        "two clicks lead to the record, and the killed broker is one finding",
                        browser.success(420).getLast());
            }
            var controllers = Command.run(
                            "controller", "list", "-b", servers.addresses().getFirst())
                    .success();
            assertTrue(controllers.toString().contains("voter (down)"), controllers::toString);
        }
        ConsolePictures.assertTaken(pictures, ConsolePictures.OF_THE_INCIDENT);
    }

    @Test
    @Needs(Tool.BROWSER)
    void recordsSettingsAndRightsCanBeWorkedWith() throws Exception {
        var data = folder.resolve("data").toString();
        try (var node = Run.weirlog("dev", "--data-dir", data, "--port", "0", "-c", "http.records.mask=iban")) {
            assertEquals(
                    "records, settings and rights can be worked with",
                    ConsoleTest.browse("owner.js", node, folder.resolve("pictures")));
        }
    }
}
