package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What Helm refuses to change where a release runs. It compares with what is in the cluster, in whose place are
/// files here.
class ChartUpgradeTest {
    @TempDir
    private Path folder;

    /// Renders an upgrade of a release that runs with other values.
    private Chart upgrade(String running, String... values) throws IOException {
        return Chart.render(running.split(" ", -1)).upgrade(folder, values);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            controllers.separate=true       | controllers.separate
            listeners.raft.port=9000        | listeners.raft.port is 7173
            clusterId=another               | clusterId is streams-weirlog
            clusterDomain=example.org       | clusterDomain
            persistence.size=200Gi          | the volumes of weirlog have 100Gi, not 200Gi
            persistence.volumes=2           | the pods of weirlog have 1 volumes each
            persistence.enabled=false       | the pods of weirlog have 1 volumes each
            persistence.storageClass=faster | the volumes of weirlog have the storage class ""
            """)
    void whatCannotBeChangedIsRefused(String value, String named) {
        var refused = assertThrows(IllegalStateException.class, () -> upgrade("replicas=3", value));
        assertTrue(String.valueOf(refused.getMessage()).contains(named), refused::toString);
    }

    @Test
    void theVolumesOfControllersCannotBeChangedEither() {
        var refused = assertThrows(
                IllegalStateException.class,
                () -> upgrade(
                        "controllers.separate=true", "controllers.separate=true", "controllers.persistence.size=11Gi"));
        assertTrue(
                String.valueOf(refused.getMessage()).contains("weirlog-controller have 10Gi, not 11Gi"),
                refused::toString);
    }

    /// Kubernetes writes sizes in its own way.
    @ParameterizedTest
    @CsvSource({"1024Gi, 1Ti", "1536Gi, 1.5Ti", "1T, 1000G"})
    void theSameSizeInOtherWordsIsNoChange(String running, String wanted) {
        assertDoesNotThrow(() -> upgrade("persistence.size=" + running, "persistence.size=" + wanted));
    }

    @Test
    void brokersAndControllersMayBecomeMore() {
        assertDoesNotThrow(() -> upgrade("replicas=1 controllers.replicas=1", "replicas=3", "controllers.replicas=3"));
    }

    @Test
    void theGuardsHoldWhileTheStatefulSetIsDeleted() throws IOException {
        var orphaned = new Chart(List.of(
                Chart.render("replicas=4").get("ConfigMap", "weirlog"),
                Documents.yaml("{kind: PersistentVolumeClaim, metadata: {name: data-1-weirlog-0}}")
                        .getFirst()));
        var refused = assertThrows(IllegalStateException.class, () -> orphaned.upgrade(folder));
        assertTrue(String.valueOf(refused.getMessage()).contains("data-1-weirlog-0"), refused::toString);
        var job = orphaned.upgrade(folder, "persistence.volumes=2").get("Job", "weirlog-check");
        assertEquals("4", Chart.environment(job, "x", "").get("REPLICAS_BEFORE"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            auth.enabled=false                             | replicas=3         | auth.enabled,
            auth.enabled=false                             | auth.mode=observe  | auth.enabled,
            auth.mode=observe                              | replicas=3         | auth.enabled,
            networkPolicy.enabled=false                    | auth.enabled=false | networkPolicy.enabled,
            auth.enabled=false networkPolicy.enabled=false | replicas=3         | auth.enabled and networkPolicy.enabled,
            """)
    void aDefaultLocksNoClientOut(String running, String value, String named) throws IOException {
        var refused = assertThrows(IllegalStateException.class, () -> upgrade(running, value, "check.enabled=false"));
        assertTrue(String.valueOf(refused.getMessage()).contains("switch on " + named), refused::toString);
        upgrade(running, running.split(" ", -1));
        upgrade(running, "auth.enabled=true", "networkPolicy.enabled=true").upgrade(folder);
    }
}
