package io.weirlog.deploy.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Released;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The tests of a class share one release, because an installation is costly. Each test also runs alone.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class OnKubernetes {
    @AutoClose
    Kubernetes kubernetes;

    Release release;

    @RegisterExtension
    final AfterEachCallback describeFailure = context -> {
        if (context.getExecutionException().isPresent()) {
            describe();
        }
    };

    private boolean hasBegun;

    @BeforeAll
    void createNamespace(@TempDir Path folder) throws InterruptedException {
        kubernetes = Kubernetes.open();
        kubernetes.loadImage();
        var isReleased = Boolean.getBoolean("weirlog.chart.released");
        release = new Release(kubernetes, isReleased ? releasedChart(Released.LATEST, folder) : Release.CHART);
    }

    @BeforeEach
    void begin() {
        hasBegun = true;
    }

    @AfterAll
    void deleteNamespace() throws InterruptedException {
        if (release != null) {
            if (!hasBegun) {
                describe(); // The installation has failed.
            }
            release.delete();
        }
    }

    private void describe() throws InterruptedException {
        System.out.println(release.describe());
    }

    /// Loads the image of a release, and returns the path of its chart.
    String releasedChart(Released version, Path folder) throws InterruptedException {
        kubernetes.loadImage(version);
        return version.extract("deploy", folder).resolve("helm/weirlog").toString();
    }

    /// The command must fail with these texts in its own output, before it changes a StatefulSet or stops a pod.
    void assertRefused(String command, String... texts) throws InterruptedException {
        var generations = "kubectl get statefulsets -o jsonpath='{.items[*].metadata.generation}'";
        var before = release.pods() + release.sh(generations);
        assertContains(release.refused(command), texts);
        assertEquals(before, release.pods() + release.sh(generations));
    }

    static void assertContains(String output, String... texts) {
        for (var text : texts) {
            assertTrue(output.contains(text), () -> text + " is missing in:\n" + output);
        }
    }
}
