package io.weirlog.cli.drill;

import io.weirlog.fixture.LossyProxy;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The other nodes reach broker 2 through a proxy, which loses or delays their traffic.
@Tag("slow")
class LinkDrillsTest extends LocalDrill {
    private static final String SLOW = "runbooks/slow-broker.md#";
    private static final String PROXY_HOST = "127.0.0.2";

    @Test
    @Drill(
            of = SLOW + "symptoms",
            runs = {"explain cluster", "explain broker ID"})
    @Drill(of = SLOW + "repair-the-link", withOutput = true)
    @Drill(of = SLOW + "no-broker-reaches-the-active-controller", runs = "controller list")
    @Drill(of = SLOW + "replicas-keep-leaving-the-in-sync-set", runs = "explain cluster")
    @Drill(of = SLOW + "a-broker-receives-invalid-messages", runs = "explain broker ID")
    @Drill(of = SLOW + "verify", withOutput = true)
    void aBrokerIsDemotedUntilItsLinkIsRepaired() throws Exception {
        var cluster = cluster(3, 1, "-c broker.session.timeout.ms=3000 --name", PROXY_HOST);
        try (var proxy = proxyBeforeBroker2(cluster)) {
            beginIdle(cluster);
            topics.create(ORDERS, Map.of("min.insync.replicas", "2"), 2, 1, 3);
            topics.write(ORDERS, 0, 5);

            proxy.loseAnswers();
            awaitProblem("DEMOTED_BROKERS");
            operator.awaitStep("explain cluster", "Broker 3 cannot reach broker 2");
            operator.awaitOutput("explain cluster", "Broker 2 is demoted");
            operator.awaitOutput("explain broker ID", "demoted", "ID", 2);
            operator.run("controller list");
            topics.write(ORDERS, 5, 10);

            proxy.cut();
            awaitHealthy();
            operator.awaitStep("cluster health", "healthy");
            topics.assertContinues(ORDERS, 0, 10);
            operator.assertAllRan();
        }
    }

    @Test
    @Drill(of = SLOW + "writes-are-slow", runs = "explain broker ID", withOutput = true)
    @Drill(of = SLOW + "a-follower-stays-behind", runs = "explain broker ID")
    void aSlowLinkShowsInTheStageOfReplication() throws Exception {
        // The long session keeps the slow broker from being demoted.
        var cluster = cluster(2, 1, "-c broker.session.timeout.ms=60000 --name", PROXY_HOST);
        try (var proxy = proxyBeforeBroker2(cluster)) {
            beginIdle(cluster);
            topics.create(ORDERS, Map.of("min.insync.replicas", "2"), 2, 1);
            topics.write(ORDERS, 0, 5);

            proxy.delay(Duration.ofSeconds(1));
            topics.write(ORDERS, 5, 6);
            operator.awaitStep("explain append", "Most of the time was spent in `replicate`");
            proxy.delay(Duration.ZERO);
            operator.awaitStep("topic describe", ORDERS);
            assertContains(operator.attempt("explain broker ID", "ID", 2).out(), "Broker 2");

            operator.varying("(?m)( +[\\d.]+){7}$").varying(RECORDS_READ);
            operator.awaitStep("canary", "ok: ");
            topics.assertContinues(ORDERS, 0, 6);
            operator.assertAllRan();
        }
    }

    private LossyProxy proxyBeforeBroker2(TestCluster cluster) throws IOException {
        cluster.with(2, NodeKeys.INTERNAL_ADVERTISED_HOST, PROXY_HOST);
        int port = cluster.config(2).network().internalPort();
        operator.showing(PROXY_HOST + ":" + port, "node-2:7172");
        var node = new InetSocketAddress(InetAddress.ofLiteral(Bundles.host(2)), port);
        return new LossyProxy(new InetSocketAddress(PROXY_HOST, port), node);
    }
}
