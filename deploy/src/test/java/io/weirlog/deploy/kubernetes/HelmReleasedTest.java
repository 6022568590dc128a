package io.weirlog.deploy.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.artifact.BuiltImage;
import io.weirlog.metadata.image.FeatureRange;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The chart and the image of the latest release are upgraded to these and rolled back, under load.
@Tag("long")
@Needs({Tool.KUBERNETES, Tool.RELEASED_VERSION})
class HelmReleasedTest extends OnKubernetes {
    private static final String RELEASED = "weirlog " + Released.LATEST.version();
    private static final String NEXT = BuiltImage.NAME.replace(':', ' ');

    private String released;

    @BeforeEach
    void useAnEmptyNamespace(@TempDir Path folder) throws InterruptedException {
        release.delete();
        release = new Release(kubernetes, release.chart);
        released = releasedChart(Released.LATEST, folder);
    }

    /// The load has no login, so a default that switched logins on would fail its writes.
    @Test
    void aReleaseWithoutLoginsIsUpgradedTakenBackAndRaised() throws Exception {
        release.install(released, "");
        var load = Load.start(release);
        var upgrade = "helm upgrade weirlog '" + release.chart + "' ";
        var unchosen = "auth.enabled and networkPolicy.enabled";
        assertRefused(upgrade + Release.SMALL, unchosen);
        assertRefused(upgrade + "--reset-then-reuse-values --no-hooks", unchosen);
        assertContains(checkAsArgoCdDoes(), "REFUSED", unchosen);

        release.upgrade("");
        assertRuns(NEXT, Released.LATEST.featureLevel());
        load.verify();

        release.apply("helm rollback weirlog");
        assertRuns(RELEASED, Released.LATEST.featureLevel());
        load.verify();

        release.apply(upgrade + "--reset-then-reuse-values --set auth.enabled=false,networkPolicy.enabled=true");
        release.await("kubectl exec weirlog-0 -- weirlog cluster health");
        release.weirlog("cluster upgrade --yes");
        assertRuns(NEXT, FeatureRange.SUPPORTED.max());
        assertRefused("helm rollback weirlog 1", "REFUSED", "feature level");
        load.verify();
    }

    /// Runs the job that a tool renders without seeing Kubernetes, and returns its log once it has failed.
    private String checkAsArgoCdDoes() throws InterruptedException {
        return release.sh("""
            job=$(helm template weirlog '%s' %s --show-only templates/check.yaml | kubectl create -f - -o name)
            kubectl wait --for=condition=Failed $job --timeout=5m
            kubectl logs $job
            """.formatted(release.chart, Release.SMALL));
    }

    private void assertRuns(String version, int level) throws InterruptedException {
        assertEquals(version, release.weirlog("--version"));
        assertContains(release.weirlog("cluster info -o json"), "\"feature_level\":" + level);
    }

    @Test
    void aReleaseWithLoginsAndTlsKeepsItsToken(@TempDir Path folder) throws Exception {
        release.install(released, "-f '" + released + "/values-production.yaml' " + release.withTls(folder));
        var load = Load.start(release);
        var token = release.token();

        release.upgrade("");
        assertRuns(NEXT, Released.LATEST.featureLevel());
        load.verify();

        release.apply("helm rollback weirlog");
        assertRuns(RELEASED, Released.LATEST.featureLevel());
        assertEquals(token, release.token());
        load.verify();

        aReplacedTokenStaysReplaced();
        load.verify();
    }

    /// The released chart has put the token into its manifests. The pods need not restart for this history.
    private void aReplacedTokenStaysReplaced() throws InterruptedException {
        var token = "0123456789abcdef".repeat(4);
        release.sh(release.upgradeCommand("--set updateStrategy.partition=3"));
        release.replaceToken(token);
        release.clearHistory();
        assertRefused("helm rollback weirlog 1", "no 1 version");
        assertEquals("2", release.sh("kubectl get secrets -l owner=helm -o name | wc -l"));
        release.sh("helm rollback weirlog");
        assertEquals(token, release.token());
    }
}
