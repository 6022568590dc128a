package io.weirlog.deploy.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The production values, with TLS.
@Tag("long")
@Needs(Tool.KUBERNETES)
class HelmProductionTest extends OnKubernetes {
    private Load load;

    @BeforeAll
    void install(@TempDir Path folder) throws Exception {
        release.install("-f '" + release.chart + "/values-production.yaml' --set rack.lookup.enabled=true "
                + release.withTls(folder) + " " + (kubernetes.isDisposable() ? Release.ARCHIVE : ""));
        load = Load.start(release);
    }

    @AfterEach
    void noWriteHasFailedOrIsLost() throws Exception {
        load.verify();
    }

    @Test
    void theyPassHelmsTest() throws Exception {
        release.sh("helm test weirlog");
    }

    /// The one machine stands for three: it has another zone whenever a broker starts and looks its rack up.
    @Test
    void withThreeZonesAndAnArchiveTheyPassTheChecklist() throws Exception {
        assumeTrue(kubernetes.isDisposable(), "it would label the machines of a cluster that is not its own");
        var checklist = "kubectl exec weirlog-0 -- weirlog cluster health --production";
        assertContains(release.refused(checklist), "fail     racks");

        var label = "kubectl label nodes --all --overwrite topology.kubernetes.io/zone=zone-";
        try {
            for (var pod = 1; pod < 3; pod++) {
                release.apply(label + pod + "; kubectl delete pod weirlog-" + pod);
            }
        } finally {
            release.sh(label + "a");
        }
        release.await(checklist);
    }

    @Test
    void aBrokersRackIsTheZoneOfItsMachine() throws Exception {
        var zone = release.sh("kubectl get node $(kubectl get pod weirlog-0 -o jsonpath='{.spec.nodeName}')"
                + " -o jsonpath='{.metadata.labels.topology\\.kubernetes\\.io/zone}'");
        assumeFalse(zone.isEmpty(), "the machine has no zone");
        assertContains(release.weirlog("broker describe 0"), zone);
    }

    @Test
    void equalValuesRenderEqualManifests() throws Exception {
        var render = "helm template weirlog '%1$s' -f '%1$s/values-production.yaml'".formatted(release.chart);
        release.sh("first=$(" + render + "); diff <(echo \"$first\") <(" + render + ")");
    }

    @Test
    void aRollbackDoesNotBringAReplacedTokenBack() throws Exception {
        var revoked = release.token();
        var token = "0123456789abcdef".repeat(4);
        release.replaceToken(token);
        release.upgrade("--set tests.records=500");
        assertRefused("helm rollback weirlog", "replaced token");
        assertEquals(token, release.token());

        release.sh("kubectl delete secret -l owner=helm,name=weirlog,status=pending-rollback");
        release.clearHistory();
        release.apply("helm rollback weirlog --no-hooks");
        assertEquals(token, release.token());
        release.weirlog("topic list");
        assertContains(
                release.refused("kubectl exec weirlog-0 -- sh -c 'unset WEIRLOG_TOKEN_FILE; WEIRLOG_TOKEN=" + revoked
                        + " weirlog topic list'"),
                "token");
    }
}
