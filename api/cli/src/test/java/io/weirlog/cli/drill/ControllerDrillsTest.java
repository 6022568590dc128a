package io.weirlog.cli.drill;

import static io.weirlog.testing.Await.await;

import io.weirlog.client.ControllerDescription;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// One controller loses its log or a part of it.
@Tag("long")
class ControllerDrillsTest extends DrillBase {
    private static final String LOST_DISK = "controllers.md#when-a-controllers-disk-is-lost";

    @Test
    @Drill(of = LOST_DISK, runs = "controller remove")
    void aDiskIsLostWhileAnotherControllerLags() throws Exception {
        begin(cluster(3, 3));
        nodes.stop(2);
        topics.create(ORDERS, Map.of(), 3, 1);
        topics.write(ORDERS, 0, 10);
        nodes.stop(3);
        moveAway(dataDir(3));

        var started = launch(3);
        nodes.start(2);
        operator.run("controller remove");
        started.join();

        assertThirdVotes();
    }

    /// Without node 1, the quorum needs the vote of node 3, and the topic needs its replica.
    private void assertThirdVotes() throws Exception {
        await(() -> controllers().stream().filter(one -> !one.joining()).count() == 3);
        assertRecovered();
        nodes.stop(1);
        topics.assertContinues(ORDERS, 0, 10);
    }

    private List<ControllerDescription> controllers() {
        return topics.client().controllers().describe().controllers();
    }
}
