package io.weirlog.deploy.installed;

import static io.weirlog.fixture.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three installed nodes return a large file byte for byte at each of their ports. The file is Weirlog's own source.
@Tag("long")
@Timeout(1_200)
@Needs({Tool.SYSTEMD, Tool.CURL, Tool.KCAT})
class InstalledClusterTest {
    private static final int LINES = 200_000;
    private static final int[] NODES = {1, 2, 3};

    private static final String KCAT = "kcat -b node-1:9092 -X security.protocol=SASL_SSL"
            + " -X ssl.ca.location=cluster/ca.crt -X sasl.mechanism=SCRAM-SHA-256"
            + " -X sasl.username=reader -X sasl.password=correct-horse";

    private static final String CURL =
            "curl -sS --fail --cacert cluster/ca.crt -H \"Authorization: Bearer $(cat cluster/admin-token)\"";

    private final InstalledCluster cluster;
    private final SystemdHosts hosts;

    InstalledClusterTest(@TempDir Path folder) throws IOException, InterruptedException {
        cluster = new InstalledCluster(folder, NODES.length);
        hosts = cluster.hosts();
    }

    @Test
    void aFileComesBackAfterARestartAfterARestoreAndWithoutMincore() throws Exception {
        try (cluster) {
            cluster.install(NODES.length, "--kafka");
            assertSystemdConfinesTheNodes();
            writeFile();
            assertEachPortReturnsTheFile(() -> {});

            cluster.stop(NODES);
            emptyPageCache();
            restart();
            assertEachPortReturnsTheFile(this::emptyPageCache);

            restoreFromTheArchive();
            assertEachPortReturnsTheFile(() -> {});

            cluster.stop(NODES);
            refuseMincore();
            restart();
            assertEachPortReturnsTheFile(() -> {});
            cluster.awaitSuccess("cluster health");
        }
    }

    private void assertSystemdConfinesTheNodes() throws InterruptedException {
        for (int id : NODES) {
            var status = hosts.runOn(id, "sudo cat /proc/$(systemctl show --value -p MainPID weirlog)/status");
            assertTrue(
                    status.containsAll(List.of("PPid:\t1", "Seccomp:\t2", "CapBnd:\t0000000000000000")),
                    status::toString);
            assertTrue(status.stream().anyMatch(line -> line.startsWith("Uid:\t" + SystemdHosts.SERVICE_USER)));
        }
    }

    private void writeFile() throws IOException, InterruptedException {
        var lines = new ArrayList<String>();
        for (var source :
                Repository.files(List.of("api"), "java").stream().sorted().toList()) {
            lines.addAll(Files.readAllLines(source));
        }
        Files.write(hosts.desk().resolve("source.txt"), lines.subList(0, LINES));
        cluster.awaitSuccess("topic create source -p 1 -r 3");
        hosts.run("weirlog produce source --file source.txt");
        hosts.run("echo correct-horse >password && weirlog user add reader --password-file password");
        cluster.command("acl add reader --read source").success();
    }

    private void restart() throws InterruptedException {
        cluster.start(NODES);
        cluster.awaitSuccess("cluster health");
    }

    /// Evicts only the nodes' records, because the machine's other programs need their cache.
    private void emptyPageCache() throws InterruptedException {
        var files = "find " + InstalledCluster.DATA_DIR + "/partitions/source-0 -type f";
        for (int id : NODES) {
            hosts.runOn(id, "sudo " + files + " -exec dd if={} iflag=nocache count=0 status=none ';'");
            var cached = hosts.runOn(id, "sudo " + files + " -name '*.log' -exec fincore -nr -o PAGES {} +");
            assertEquals(List.of("0"), cached.stream().distinct().toList(), "cached pages");
        }
    }

    /// The topic was created without any config, so this also shows that a new topic has a backup.
    private void restoreFromTheArchive() {
        cluster.awaitSuccess("archive flush");
        cluster.command("topic delete source --yes").success();
        cluster.awaitSuccess("trash empty --all --yes");
        await("the archive lists the deleted topic", () -> {
            return cluster.command("archive list").output().contains("\nsource ");
        });
        System.out.println(cluster.command("archive restore source --yes").success());
    }

    /// The unit of an installed 0.5.0 refuses this call.
    private void refuseMincore() throws InterruptedException {
        var filter = "sudo systemctl show -p SystemCallFilter weirlog";
        for (int id : NODES) {
            assertTrue(hosts.runOn(id, filter).getFirst().contains(" mincore "));
            hosts.runOn(
                    id,
                    "sudo printf '[Service]\\nSystemCallFilter=~mincore\\n'"
                            + " >/etc/systemd/system/weirlog.service.d/refuse.conf && systemctl daemon-reload");
            assertEquals(-1, hosts.runOn(id, filter).getFirst().indexOf("mincore"));
        }
    }

    @FunctionalInterface
    private interface Preparation {
        void run() throws InterruptedException;
    }

    private void assertEachPortReturnsTheFile(Preparation beforeEachRead) throws IOException, InterruptedException {
        beforeEachRead.run();
        hosts.run("weirlog consume source --timeout 1s >grpc.txt && cmp source.txt grpc.txt && wc grpc.txt");
        beforeEachRead.run();
        hosts.run(KCAT + " -C -t source -e -q >kafka.txt && cmp source.txt kafka.txt && wc kafka.txt");
        beforeEachRead.run();
        readOverHttp(hosts.desk().resolve("http.txt"));
        hosts.run("cmp source.txt http.txt && wc http.txt");
    }

    private void readOverHttp(Path copy) throws IOException, InterruptedException {
        var url = "https://node-2:7180/v1/topics/source/records?partition=0&max_records=10000&encoding=base64&offset=";
        try (var output = Files.newOutputStream(copy)) {
            for (long offset = 0, end = 1; offset < end; ) {
                try (var curl = hosts.start(CURL + " '" + url + offset + "'")) {
                    var page = JsonParser.parseString(String.join("", curl.success()))
                            .getAsJsonObject();
                    for (var record : page.getAsJsonArray("records")) {
                        var value = record.getAsJsonObject().getAsJsonObject("value");
                        output.write(
                                Base64.getDecoder().decode(value.get("base64").getAsString()));
                        output.write("\n".getBytes(UTF_8));
                    }
                    offset = page.get("next_offset").getAsLong();
                    end = page.get("high_watermark").getAsLong();
                }
            }
        }
    }
}
