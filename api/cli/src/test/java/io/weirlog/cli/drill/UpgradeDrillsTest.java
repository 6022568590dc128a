package io.weirlog.cli.drill;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.server.fixture.OlderNode;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// An upgrade skips releases, and a node that the metadata list is gone.
@Tag("slow")
@Timeout(120)
class UpgradeDrillsTest extends DrillBase {
    @SuppressWarnings("NullAway.Init") // It needs the drill's folder.
    private OlderNode older;

    @Override
    protected List<String> connection() {
        return List.of("-b", "127.0.0.1:" + older.clientPort);
    }

    @Test
    @Drill(
            of = "runbooks/node-down.md#a-broker-waits-for-other-nodes-after-an-upgrade",
            runs = {"broker unregister", "controller remove"})
    void aNodeThatIsGoneIsRemovedThroughAWaitingBroker() throws Exception {
        older = new OlderNode(folder.resolve("node"));
        older.make(4, ORDERS, new BrokerId(2));
        older.forgetHistory();
        var start = new FutureTask<>(older.setup()::start);
        opened.add(Thread.ofPlatform().start(start)::interrupt);

        awaitProbe("waiting to raise the cluster to feature level 6: broker 2");
        operator.awaitSuccess("broker unregister", "ID", 2);
        awaitProbe("waiting to raise the cluster to feature level 6: controller 2");
        operator.awaitSuccess("controller remove", "ID", 2);

        try (var node = start.get()) {
            assertEquals(OlderNode.RECORDS, node.values(ORDERS, 0));
            operator.assertAllRan();
        }
    }

    private void awaitProbe(String text) {
        var probe = "probe --http-port " + older.httpPort;
        await(
                () -> operator.improvise(probe).out(),
                () -> operator.improvise(probe).out().contains(text));
    }
}
