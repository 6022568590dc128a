package io.weirlog.deploy.alert;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.weirlog.client.NewTopic;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.cluster.SteadyLoad;
import io.weirlog.internal.v1.FollowRequest;
import io.weirlog.internal.v1.ReplicationServiceGrpc;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What goes wrong between leaders and followers.
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Needs(Tool.PROMETHEUS)
@Tag("long")
@Tag("side-by-side")
class ReplicationAlertsTest implements Watched {
    private static final int NODES = 3;
    private static final int PARTITIONS = 60;
    private static final int VICTIM = 3;
    /// Shorter than a session, longer than what the alerts of slow writes allow.
    private static final Duration HICCUP = Duration.ofSeconds(2);
    /// Longer than a session.
    private static final Duration OUTAGE = Duration.ofSeconds(5);
    private static final Duration BREATH = Duration.ofMillis(500);
    private static final int TRIES = 20;

    @AutoClose
    private WatchedCluster cluster;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        cluster = new WatchedCluster(folder, NODES);
        cluster.create(new NewTopic("many", PARTITIONS, NODES, Map.of("min.insync.replicas", "2")));
    }

    @Override
    public WatchedCluster cluster() {
        return cluster;
    }

    @AfterEach
    void heal() throws Exception {
        cluster.heal();
    }

    @Fires("WeirlogReplicationLag")
    void aFollowerStandsStillAndLacksARecord() throws Exception {
        cluster.pause(VICTIM);
        try (var client = cluster.client();
                var producer = client.producer()) {
            producer.send("many", "missing").get(30, TimeUnit.SECONDS);
        }
    }

    @Fires("WeirlogIsrFlaps")
    void aFollowerIsLostAgainAndAgain() throws Exception {
        againAndAgain(Set.of("WeirlogIsrFlaps"), OUTAGE);
    }

    @Fires({"WeirlogCommitsSlow", "WeirlogAppendsSlow"})
    void aFollowerHesitatesAgainAndAgain() throws Exception {
        try (var load = new SteadyLoad("many", PARTITIONS, cluster.servers().addresses())) {
            load.start();
            againAndAgain(Set.of("WeirlogCommitsSlow", "WeirlogAppendsSlow"), HICCUP);
            load.finish();
        }
    }

    private void againAndAgain(Set<String> alerts, Duration still) throws Exception {
        for (var times = 0; times < TRIES && !prometheus().tells(alerts, BREATH); times++) {
            cluster.pause(VICTIM);
            prometheus().tells(alerts, still);
            cluster.resume(VICTIM);
            // Who has not come back cannot be lost again.
            prometheus().awaitValue("max(weirlog_cluster_partitions_under_replicated) == 0");
        }
    }

    @Fires("WeirlogPeersRefused")
    void aStreamBeginsWithNonsense() throws Exception {
        var channel = Grpc.newChannelBuilder(cluster.internalAddress(1), InsecureChannelCredentials.create())
                .build();
        try {
            var alerts = Set.of("WeirlogPeersRefused");
            for (var times = 0; times < TRIES && !prometheus().tells(alerts, BREATH); times++) {
                var call = channel.newCall(ReplicationServiceGrpc.getFollowMethod(), CallOptions.DEFAULT);
                call.start(new ClientCall.Listener<>() {}, new Metadata());
                call.sendMessage(FollowRequest.getDefaultInstance());
            }
        } finally {
            channel.shutdownNow();
        }
    }
}
