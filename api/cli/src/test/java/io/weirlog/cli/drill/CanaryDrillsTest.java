package io.weirlog.cli.drill;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The canary notices a partition without a leader. `CanaryCommandTest` has the wrong records.
@Tag("slow")
class CanaryDrillsTest extends DrillBase {
    private static final String ALERTS = "runbooks/canary-alerts.md#";
    static final String RECORDS_READ = "\\d+(?= records read back)";

    @Test
    @Drill(of = ALERTS + "symptoms", runs = "explain cluster", withOutput = true)
    @Drill(of = ALERTS + "the-canary-cannot-write-read-or-commit", runs = "explain cluster")
    @Drill(of = ALERTS + "the-canary-has-found-wrong-records", runs = "explain cluster")
    @Drill(of = ALERTS + "verify", withOutput = true)
    void anOutageEndsWhenTheBrokerReturns() throws Exception {
        beginIdle(cluster(2, 1));
        operator.varying(RECORDS_READ);
        topics.create("weirlog-canary", Map.of(), 2);
        nodes.stop(2);
        awaitProblem("LEADERLESS_PARTITIONS");

        operator.awaitStep("canary", "unavailable: ");
        operator.awaitOutput("explain cluster", "Broker 2 is down");
        operator.awaitOutput("explain cluster", "weirlog-canary-0");

        nodes.start(2);
        awaitHealthy();
        operator.awaitStep("canary", "ok: ");
        operator.assertAllRan();
    }
}
