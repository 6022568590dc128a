package io.weirlog.deploy.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Separate controllers, with the chart's own memory limit.
@Tag("long")
@Needs(Tool.KUBERNETES)
class HelmControllersTest extends OnKubernetes {
    private Load load;

    @BeforeAll
    void install() throws Exception {
        release.install("--set controllers.separate=true,replicas=1");
        load = Load.start(release);
    }

    @AfterEach
    void noWriteHasFailedOrIsLost() throws Exception {
        load.verify();
    }

    @Test
    void theyPassHelmsTestAndHaveRoomForACommand() throws Exception {
        release.sh("helm test weirlog");
        assertContains(
                release.sh("kubectl exec weirlog-controller-0 -- weirlog controller list -b weirlog:7171"), "1002");
        assertEquals(
                "0 0 0 0",
                release.sh("kubectl get pods " + Release.NODES
                        + " -o jsonpath='{.items[*].status.containerStatuses[0].restartCount}'"));
    }

    @Test
    void removingVotersIsRefused() throws Exception {
        assertRefused(release.upgradeCommand("--set controllers.replicas=1"), "REFUSED", "controller remove", "1002");
    }
}
