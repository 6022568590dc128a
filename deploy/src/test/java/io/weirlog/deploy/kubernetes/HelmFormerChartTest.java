package io.weirlog.deploy.kubernetes;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Tool;
import org.junit.jupiter.api.Tag;

/// Upgrades and rolls back the chart of 0.3.0. It recorded no facts, and its pods read their files from the ConfigMap.
@Tag("long")
@Needs({Tool.KUBERNETES, Tool.RELEASED_VERSION})
class HelmFormerChartTest extends HelmReleasedTest {
    @Override
    Released version() {
        return Released.V0_3_0;
    }

    /// Only consecutive releases work in one cluster.
    @Override
    String nextImage() throws InterruptedException {
        kubernetes.loadImage(Released.V0_4_0);
        return Released.V0_4_0.version();
    }
}
