package io.weirlog.deploy.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Helm 4 applies manifests on the server and waits for hooks in another way than Helm 3, which the other classes use.
@Tag("long")
@Needs({Tool.KUBERNETES, Tool.HELM_4})
class HelmFourTest extends OnKubernetes {
    private static final String HELM_4 = "PATH=$PWD/.ci/target/helm/bin:$PATH; ";

    @Test
    void aReleaseIsChangedUnderAQuotaOnProcessors() throws Exception {
        release.sh("kubectl create quota processors --hard=limits.cpu=8");
        release.apply(HELM_4 + "helm install weirlog '" + release.chart + "' " + Release.SMALL
                + " --set replicas=1,controllers.replicas=1,resources.limits.cpu=2");
        var token = release.token();
        release.weirlog("topic create orders");

        release.apply(HELM_4 + release.upgradeCommand("--set config.shards=2"));
        assertRefused(HELM_4 + release.upgradeCommand("--set config.shrads=2"), "shrads");
        release.apply(HELM_4 + "helm rollback weirlog 1");

        // The manual's procedure for lost volumes changes a field behind Helm's back.
        release.sh(
                "kubectl scale statefulset weirlog --replicas=0; kubectl wait --for=delete pod/weirlog-0 --timeout=5m");
        release.apply(HELM_4 + release.upgradeCommand("--wait"));

        assertEquals(token, release.token());
        assertContains(release.weirlog("topic list"), "orders");
        release.sh(HELM_4 + "helm test weirlog");
    }
}
