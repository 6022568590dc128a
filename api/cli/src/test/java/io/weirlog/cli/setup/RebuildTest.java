package io.weirlog.cli.setup;

import static io.weirlog.cli.setup.BundledNodes.host;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.Console;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Rebuilds the folder of a cluster that does not answer. [BundledClusterTest] has one that runs.
class RebuildTest extends SetupBase {
    private final BundledNodes nodes;

    RebuildTest(@TempDir Path root) {
        super(root);
        nodes = new BundledNodes(root, cluster);
    }

    private Console rebuild(String bundles) {
        return Console.runWithInput(bundles, "cluster", "init", "--rebuild", "--out", cluster.toString());
    }

    private String bundleText(int node) throws Exception {
        return Files.readString(cluster.resolve(host(node) + ".bundle"));
    }

    /// The command waits ten seconds for the cluster.
    @Test
    @Tag("slow")
    void aMissingControllerStaysAndNoIdIsGivenOutAgain() throws Exception {
        succeeds(init(host(1) + "=a " + host(2) + "=b " + host(3) + "=c " + host(4) + "=a " + nodes.options()));
        var quorum = bundle(host(1)).settings().get("controller.quorum");
        var packed = bundleText(1) + bundleText(1) + bundleText(2);
        Files.move(cluster, root.resolve("lost"));

        var warnings = succeeds(rebuild(packed)).err();
        assertTrue(warnings.contains("no bundle came from " + host(3)), warnings);
        succeeds(init(host(5) + "=b"));
        assertEquals(quorum, bundle(host(5)).settings().get("controller.quorum"));
        assertEquals("101", bundle(host(5)).settings().get("node.id"));
    }

    @Test
    void bundlesThatContradictEachOtherAreRefused() throws Exception {
        succeeds(init(host(1) + "=a"));
        var first = bundleText(1);
        succeeds(init("--renew"));
        var renewed = bundleText(1);
        Files.move(cluster, root.resolve("lost"));
        succeeds(init(host(1) + "=a"));
        var other = bundleText(1);
        Files.move(cluster, root.resolve("other"));

        refuses("two bundles differ for node 1", () -> rebuild(first + renewed));
        refuses("pack only the nodes of one", () -> rebuild(first + other));
    }
}
