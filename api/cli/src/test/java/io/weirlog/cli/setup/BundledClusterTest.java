package io.weirlog.cli.setup;

import static io.weirlog.cli.setup.BundledNodes.host;
import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.Console;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Running nodes from bundles. Only Linux has all of 127.0.0.0/8 without a setup.
@Tag("long")
@Timeout(600)
@EnabledOnOs(OS.LINUX)
class BundledClusterTest extends SetupBase {
    private static final String THREE = host(1) + "=a " + host(2) + "=b " + host(3) + "=c ";

    @AutoClose
    private final BundledNodes nodes;

    BundledClusterTest(@TempDir Path root) {
        super(root);
        nodes = new BundledNodes(root, cluster);
    }

    private Console admin(String input, String command) {
        var connection = " -b " + nodes.address(1, "client") + " --tls-ca " + cluster.resolve("ca.crt")
                + " --token-file " + cluster.resolve("admin-token");
        return Console.runWithInput(input, (command + connection).split(" "));
    }

    private Console admin(String command) {
        return admin("", command);
    }

    private void awaitVoters(String... ids) throws Exception {
        await(
                () -> admin("controller list").toString(),
                () -> admin("controller list").lines().stream()
                        .filter(line -> line.matches(".* (active|voter) .*"))
                        .map(line -> line.strip().split(" ", 2)[0])
                        .toList()
                        .equals(List.of(ids)));
    }

    private void awaitHealth() throws Exception {
        await(
                () -> admin("cluster health").toString(),
                () -> admin("cluster health").code() == 0);
    }

    @Test
    void everySortOfNewTopicIsBackedUp() throws Exception {
        // A file in the place of the store keeps the cluster from claiming it.
        var archive = Files.createFile(root.resolve("archive"));
        succeeds(init(host(1) + "=a --archive " + archive + " -c auth.mode=off " + nodes.options()));
        nodes.start(1);
        var first = CompletableFuture.supplyAsync(() -> admin("topic create first"), Thread::startVirtualThread);
        assertTrue(admin("topic create own -c remote.storage.enable=true").err().contains("has no archive"));
        succeeds(admin("topic create plain -c remote.storage.enable=false"));
        var again = admin("topic create plain").err();
        assertTrue(again.contains("exists"), again);
        assertFalse(first.isDone(), () -> first.join().toString());
        Files.delete(archive);
        Files.createDirectory(archive);
        succeeds(first.get(1, TimeUnit.MINUTES));
        succeeds(admin("topic create compacted -c cleanup.policy=compact"));
        succeeds(admin("queue create jobs"));
        try (var kafka = Admin.create(Map.of(
                "bootstrap.servers",
                nodes.address(1, "kafka"),
                "security.protocol",
                "SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                cluster.resolve("ca.crt").toString()))) {
            kafka.createTopics(Set.of(new NewTopic("kafka", 1, (short) 1)))
                    .all()
                    .get(1, TimeUnit.MINUTES);
        }
        for (var topic : List.of("compacted", "first", "jobs", "jobs.dead", "kafka")) {
            succeeds(admin("k:v\n", "produce " + topic + " --key-separator :"));
            succeeds(admin("archive flush " + topic));
        }
    }

    @Test
    void aLostControllerIsReplacedUnderItsOwnNameAndUnderAnother() throws Exception {
        succeeds(init(THREE + nodes.options()));
        nodes.start(1, 2, 3);
        succeeds(admin("topic create orders -p 3 -r 3"));
        succeeds(admin("one\n", "produce orders"));

        nodes.stop(3);
        Files.move(nodes.home(3), root.resolve("lost"));
        nodes.launch(3);
        var config = Files.writeString(
                root.resolve("probe.yaml"),
                Files.readString(nodes.home(3).resolve("weirlog.yaml")) + "client.host: " + host(3) + "\n");
        await(
                "the probe names the remedy",
                () -> Console.run("probe", "--config", config.toString())
                        .out()
                        .contains("Run weirlog controller remove 3"));
        succeeds(admin("controller remove 3"));
        nodes.awaitStarts();
        awaitHealth();

        nodes.stop(3);
        succeeds(admin("controller remove 3"));
        succeeds(init("--remove " + host(3) + " " + host(4) + "=c --controller " + host(4)));
        nodes.start(4);
        succeeds(admin("cluster rebalance --remove 3 --yes"));
        succeeds(admin("broker unregister 3"));
        awaitVoters("1", "2", "4");
        awaitHealth();
        assertEquals(List.of("one"), succeeds(admin("consume orders -n 1")).lines());
    }

    @Test
    void aRebuiltFolderRenewsAddsAndPromotesWhileTheClusterRuns() throws Exception {
        var secret = Files.writeString(root.resolve("keys"), "hush");
        succeeds(init(THREE + host(4) + "=a --name balancer " + nodes.options()
                + " -c auth.super.users=ann --file archive.s3.credentials.file=" + secret));
        succeeds(init(host(2) + ",alias,fd00::2=b"));
        nodes.start(1, 2, 3, 4);
        nodes.stop(4);
        var lost = plan();
        Files.move(cluster, root.resolve("lost"));

        var packed = nodes.pack(1) + nodes.pack(2) + nodes.pack(3);
        var rebuilt =
                succeeds(Console.runWithInput(packed, "cluster", "init", "--rebuild", "--out", cluster.toString()));
        assertTrue(rebuilt.err().contains("no bundle came from " + host(4)), rebuilt::err);
        assertEquals(
                new ClusterPlan(lost.id(), 100, lost.nodes(), lost.names(), lost.settings(), lost.files()), plan());

        var config = Files.readString(nodes.home(1).resolve("weirlog.yaml"));
        nodes.unpack(1, 2, 3);
        for (var step : List.of("--renew", "--drop-old-authority")) {
            succeeds(init(step));
            nodes.unpack(1, 2, 3);
            await("the nodes have read their files", () -> admin("topic list").code() == 0);
        }
        assertEquals(config, Files.readString(nodes.home(1).resolve("weirlog.yaml")));
        assertFalse(
                Files.readString(cluster.resolve("ca.crt")).contains(Files.readString(root.resolve("lost/ca.crt"))));

        succeeds(init(host(5) + "=b"));
        nodes.start(4, 5);
        succeeds(admin("topic create orders -r 5"));
        succeeds(init("--controller " + host(4) + " --controller " + host(5)));
        for (int node : List.of(4, 5)) {
            nodes.stop(node);
            nodes.start(node);
        }
        awaitVoters("1", "2", "3", "4", "101");
        awaitHealth();
    }
}
