package io.weirlog.deploy.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.artifact.BuiltImage;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The chart and the image of the latest release, with logins and TLS, are upgraded to these and rolled back.
@Tag("long")
@Needs({Tool.KUBERNETES, Tool.RELEASED_VERSION})
class HelmReleasedTest extends OnKubernetes {

    Released version() {
        return Released.LATEST;
    }

    /// Returns the version of a loaded image, to which the nodes are upgraded.
    String nextImage() throws InterruptedException {
        return BuiltImage.NAME.substring("weirlog:".length());
    }

    @Test
    void noWriteFails(@TempDir Path folder) throws Exception {
        var released = releasedChart(version(), folder);
        release.install(released, "-f '" + released + "/values-production.yaml' " + release.withTls(folder));
        var load = Load.start(release);
        var token = release.token();

        var next = nextImage();
        var image = BuiltImage.NAME.endsWith(next) ? "" : "--set image.tag=" + next;
        release.upgrade(image);
        assertEquals("weirlog " + next, release.weirlog("--version"));
        load.verify();

        release.apply("helm rollback weirlog");
        assertEquals("weirlog " + version().version(), release.weirlog("--version"));
        assertEquals(token, release.token());
        load.verify();

        aReplacedTokenStaysReplaced(image);
        load.verify();
    }

    /// The released chart has put the token into its manifests. The pods need not restart for this history.
    private void aReplacedTokenStaysReplaced(String image) throws InterruptedException {
        var token = "0123456789abcdef".repeat(4);
        release.sh(release.upgradeCommand(image + " --set updateStrategy.partition=3"));
        release.replaceToken(token);
        release.clearHistory();
        assertRefused("helm rollback weirlog 1", "no 1 version");
        assertEquals("2", release.sh("kubectl get secrets -l owner=helm -o name | wc -l"));
        release.sh("helm rollback weirlog");
        assertEquals(token, release.token());
    }
}
