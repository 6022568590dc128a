package io.weirlog.deploy.alert;

import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerRecord;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Tool;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What goes wrong with a cluster when its nodes do.
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Needs(Tool.PROMETHEUS)
@Tag("long")
@Tag("side-by-side")
class ClusterAlertsTest implements Watched {
    private static final int NODES = 3;
    private static final int STALLS_MAX = 120;
    private static final String LOSSY = "lossy";

    @TempDir
    private Path folder;

    @AutoClose
    private WatchedCluster cluster;

    private @Nullable WatchedCluster other;
    private boolean hasLossyTopic;

    @BeforeAll
    void start(@TempDir Path shared) throws Exception {
        cluster = new WatchedCluster(shared, NODES);
        // Each broker has some of it alone.
        cluster.create(new NewTopic("single", NODES, 1, Map.of()));
        cluster.create(new NewTopic("strict", NODES, 2, Map.of("min.insync.replicas", "2")));
    }

    @Override
    public WatchedCluster cluster() {
        return cluster;
    }

    @AfterEach
    void heal() throws Exception {
        cluster.heal();
        if (hasLossyTopic) {
            hasLossyTopic = false;
            try (var client = cluster.client()) {
                client.admin().deleteTopic(LOSSY);
            }
        }
        prometheus().watchInstead(cluster.targets());
        if (other != null) {
            other.close();
            other = null;
        }
    }

    @Fires({
        "WeirlogNodeDown",
        "WeirlogBrokersFenced",
        "WeirlogVotersUnwell",
        "WeirlogPartitionsOffline",
        "WeirlogPartitionsUnderMinIsr",
        "WeirlogPartitionsUnderReplicated"
    })
    void aNodeIsKilled() throws Exception {
        cluster.kill(3);
    }

    /// The demotion outlasts the fault by some seconds.
    @Fires("WeirlogBrokerDemoted")
    void aNodeRunsOnlyNowAndThen() throws Exception {
        var alerts = Set.of("WeirlogBrokerDemoted");
        boolean told = false;
        for (var times = 0; times < STALLS_MAX && !told; times++) {
            cluster.pause(3);
            told = prometheus().tells(alerts, Duration.ofMillis(700));
            cluster.resume(3);
            told |= prometheus().tells(alerts, Duration.ofMillis(200));
        }
    }

    @Fires("WeirlogNoActiveController")
    void aMajorityOfTheControllersIsKilled() throws Exception {
        cluster.kill(2);
        cluster.kill(3);
    }

    /// One partition is on the brokers 2 and 3, and only broker 2 gets its record.
    @Fires("WeirlogUncleanElection")
    void aReplicaLeadsWithoutAnAcknowledgedRecord() throws Exception {
        cluster.create(new NewTopic(LOSSY, NODES, 2, Map.of("unclean.leader.election.enable", "true")));
        hasLossyTopic = true;
        cluster.stop(3);
        try (var client = cluster.client();
                var producer = client.producer()) {
            for (var partition = 0; partition < NODES; partition++) {
                producer.send(ProducerRecord.of(LOSSY, "lost").toPartition(partition))
                        .get(60, TimeUnit.SECONDS);
            }
        }
        cluster.kill(2);
        cluster.launch(3, List.of());
    }

    @Fires("WeirlogRecordsCut")
    void theLoserOfAnUncleanElectionReturns() throws Exception {
        aReplicaLeadsWithoutAnAcknowledgedRecord();
        prometheus().awaitFiring(Set.of("WeirlogUncleanElection"));
        cluster.start(2, List.of());
    }

    @Fires("WeirlogTwoActiveControllers")
    void aNodeOfAnotherClusterIsWatchedToo() throws Exception {
        other = new WatchedCluster(folder, 1);
        var targets = new ArrayList<>(cluster.targets());
        targets.addAll(other.targets());
        prometheus().watchInstead(targets);
    }

    /// As where all pods are gone, or wait for a machine.
    @Fires("WeirlogNodesAbsent")
    void nobodyIsThereToBeWatched() throws Exception {
        prometheus().watchInstead(List.of());
    }

    @Fires("WeirlogVersionsDiffer")
    void anUpgradeStopsAtTheFirstNode() throws Exception {
        cluster.restart(1, List.of("env", "WEIRLOG_HOME=" + ofVersion("99.0.0")));
    }

    /// The build that the tests belong to, as if it were of another version.
    private Path ofVersion(String version) throws IOException {
        var home = folder.resolve("home");
        Files.createDirectories(home.resolve("lib"));
        try (var jars = Files.list(Repository.ROOT.resolve("deploy/target/weirlog/lib"))) {
            for (var jar : jars.toList()) {
                var copy = Files.copy(jar, home.resolve("lib").resolve(jar.getFileName()));
                if (jar.getFileName().toString().startsWith("weirlog-broker-")) {
                    try (var entries = FileSystems.newFileSystem(copy)) {
                        Files.writeString(
                                entries.getPath("io/weirlog/server/build.properties"), "version=" + version + "\n");
                    }
                }
            }
        }
        return home;
    }
}
