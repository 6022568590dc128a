package io.weirlog.deploy.kubernetes;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The everyday life of the default chart. The gate runs this class whenever the chart or the image has changed.
@Tag("long")
@Needs(Tool.KUBERNETES)
class HelmUpgradeTest extends OnKubernetes {
    @Test
    void anUpgradeAndItsRollbackFailNoWrite() throws Exception {
        release.install("");
        var load = Load.start(release);

        release.upgrade("--set-string 'config.topic\\.defaults\\.retention\\.ms=123456789'");
        assertContains(configuration(), "123456789");
        load.awaitMore();

        release.apply("helm rollback weirlog");
        assertFalse(configuration().contains("123456789"));
        load.verify();
        release.sh("helm test weirlog");
    }

    private String configuration() throws InterruptedException {
        return release.sh("kubectl exec weirlog-0 -- cat /etc/weirlog/weirlog.yaml");
    }
}
