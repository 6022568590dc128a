package io.weirlog.deploy.alert;

import io.weirlog.client.PartitionRef;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Prometheus reads only a canary, which watches one node.
@Timeout(300)
@Needs(Tool.PROMETHEUS)
@Tag("long")
@Tag("side-by-side")
class CanaryAlertsTest implements Watched {
    @TempDir
    private Path folder;

    private WatchedCluster cluster;
    private Run canary;

    @BeforeEach
    void start() throws Exception {
        cluster = new WatchedCluster(folder, 1);
        canary = Run.weirlog(
                "canary",
                "--metrics-port",
                "0",
                "-b",
                String.join(",", cluster.servers().addresses()));
        var url = canary.line(line -> line.contains("metrics are at ")).replaceFirst(".* ", "");
        prometheus().watchInstead(List.of(URI.create(url).getAuthority()));
        prometheus().awaitValue("weirlog_canary_round_trip_seconds_count > 0");
    }

    @AfterEach
    void stop() {
        canary.close();
        cluster.close();
    }

    @Override
    public WatchedCluster cluster() {
        return cluster;
    }

    @Fires({"WeirlogCanaryAnomalies", "WeirlogCanaryOutage"})
    void aRecordIsLostAndTheNodeDies() throws Exception {
        try (var client = cluster.client()) {
            client.admin().deleteRecords(Map.of(new PartitionRef("weirlog-canary", 0), 1L));
        }
        canary.line(line -> line.contains("lost: the record at offset 0"));
        cluster.kill(1);
    }

    @Fires("WeirlogCanaryAbsent")
    void theCanaryIsStopped() throws Exception {
        canary.terminate();
        canary.line(line -> line.startsWith("ok: "));
    }
}
