package io.weirlog.deploy.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The less common ways to apply a chart give a broker its tokens too.
@Tag("long")
@Needs(Tool.KUBERNETES)
class HelmCommandsTest extends OnKubernetes {
    private static final String SINGLE = " --set replicas=1,controllers.replicas=1";

    @BeforeEach
    void useAnEmptyNamespace() throws InterruptedException {
        release.delete();
        release = new Release(kubernetes, release.chart);
    }

    @Test
    void anInstallationWithoutHooksGetsATokenThatLasts() throws Exception {
        release.install("--no-hooks" + SINGLE);
        var token = release.token();
        release.upgrade("--force");
        release.upgrade("--install --atomic --wait-for-jobs");
        release.apply("helm rollback weirlog 1");
        release.sh("helm uninstall weirlog; kubectl wait --for=delete pod/weirlog-0 --timeout=5m");
        release.install(SINGLE);
        assertEquals(token, release.token());
        assertTokensArrive();
    }

    @Test
    void loginsAreSwitchedOnWithoutHooks() throws Exception {
        release.install(SINGLE + ",auth.enabled=false");
        release.upgrade("--no-hooks --set auth.enabled=true");
        assertTokensArrive();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--no-hooks", "--dry-run=server"})
    void renderedManifestsAreAppliedTwice(String option) throws Exception {
        var render = "helm template weirlog '" + release.chart + "' " + Release.SMALL + SINGLE + " " + option;
        release.apply(render + " | kubectl apply -f -");
        var token = release.token();
        release.apply(render + " --set config.shards=2 | kubectl apply -f -");
        assertEquals(token, release.token());
        assertTokensArrive();
    }

    private void assertTokensArrive() throws InterruptedException {
        release.await("kubectl exec weirlog-0 -- sh -c 'test -s /etc/weirlog-metrics/token'");
        release.weirlog("topic create orders");
        release.refused("kubectl exec weirlog-0 -- sh -c 'unset WEIRLOG_TOKEN_FILE; weirlog topic create other'");
    }
}
