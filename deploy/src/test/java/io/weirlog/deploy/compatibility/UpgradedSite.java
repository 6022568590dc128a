package io.weirlog.deploy.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Command;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.cluster.ServerProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// One site of a pair: a cluster of one node with logins, and the mirror that writes to it. Each of the two runs the
/// latest release until it is upgraded. The site's command `weirlog` has the version of its mirror.
final class UpgradedSite implements AutoCloseable {
    private final Path folder;
    private final String host;
    private final List<String> settings;
    private final String adminToken;

    private boolean isNodeUpgraded;
    private boolean isMirrorUpgraded;
    private @Nullable ServerProcesses releasedNode;
    private @Nullable NodesInProcess upgradedNode;
    private @Nullable WeirlogClient admin;
    private @Nullable Run mirror;

    /// Starts nothing.
    UpgradedSite(Path folder, String host, boolean hasRegistry) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.host = host;
        adminToken = UUID.randomUUID().toString();
        settings = List.of(
                "http.port=off",
                "schemas.port=" + (hasRegistry ? "8081" : "off"),
                "disk.ballast=4KiB",
                "auth.mode=on",
                "auth.admin.token.file=" + Files.writeString(folder.resolve("admin-token"), adminToken));
    }

    private UpgradedSite(UpgradedSite original, Path folder) {
        this.folder = folder;
        host = original.host;
        settings = original.settings;
        adminToken = original.adminToken;
        isNodeUpgraded = original.isNodeUpgraded;
        isMirrorUpgraded = original.isMirrorUpgraded;
    }

    String address() {
        return host + ":7171";
    }

    /// Returns the super user's client, which lasts until the node stops.
    WeirlogClient admin() {
        return Objects.requireNonNull(admin);
    }

    void startNode() throws Exception {
        if (isNodeUpgraded) {
            upgradedNode = new NodesInProcess(folder, 1, _ -> host, settings);
            upgradedNode.awaitAddresses();
        } else {
            var prefix = Released.LATEST.prefix();
            releasedNode = new ServerProcesses(folder, 1, _ -> host, _ -> prefix, settings);
            releasedNode.startAll();
        }
        admin = WeirlogClient.builder().bootstrap(address()).token(adminToken).build();
    }

    void restartNode() throws Exception {
        if (releasedNode != null) {
            releasedNode.stopAll();
        }
        closeNode();
        startNode();
    }

    void upgradeNode() throws Exception {
        isNodeUpgraded = true;
        restartNode();
    }

    /// Returns the site as it is now, with a copy of its data. That has the same address, so start it only after this
    /// one's end.
    UpgradedSite copy(Path target) throws Exception {
        if (releasedNode != null) {
            releasedNode.run(1).pause();
            copyFolder(target);
            releasedNode.run(1).resume();
        } else {
            closeNode();
            copyFolder(target);
            startNode();
        }
        return new UpgradedSite(this, target);
    }

    private void copyFolder(Path target) throws InterruptedException {
        try (var copying = Run.of(new ProcessBuilder("cp", "-a", folder.toString(), target.toString()))) {
            copying.success();
        }
    }

    void startMirror(UpgradedSite source, String sourceToken, String targetToken) throws InterruptedException {
        mirror = start("mirror run --from %s --from-token %s -b %s --token %s --interval 1s --metrics-port 0"
                .formatted(source.address(), sourceToken, address(), targetToken));
    }

    /// Stops the mirror. It and the commands then start in this version.
    void stopMirrorToUpgrade() throws InterruptedException {
        Objects.requireNonNull(mirror).stop();
        isMirrorUpgraded = true;
    }

    void checkMirrorRuns() {
        assertTrue(Objects.requireNonNull(mirror).isAlive(), this::mirrorOutput);
    }

    String mirrorOutput() {
        return Objects.requireNonNull(mirror).output();
    }

    /// Runs a command of this version as the super user.
    Command command(String line) {
        return Command.run(asAdmin(line).split(" "));
    }

    /// Runs a command in the site's own version, which must succeed.
    void ownCommand(String line) throws InterruptedException {
        if (isMirrorUpgraded) {
            command(line).success();
            return;
        }
        try (var run = start(asAdmin(line))) {
            assertEquals(0, run.exitCode(), run::output);
        }
    }

    private String asAdmin(String line) {
        return line + " -b " + address() + " --token " + adminToken;
    }

    private Run start(String line) throws InterruptedException {
        var builder = Run.weirlogBuilder(line.split(" "));
        builder.command().addAll(0, isMirrorUpgraded ? List.of() : Released.LATEST.prefix());
        return Run.of(builder);
    }

    /// Waits for the end of the process, because the next node needs its ports.
    private void closeNode() {
        var process = Optional.ofNullable(releasedNode)
                .flatMap(node -> ProcessHandle.of(node.run(1).pid()));
        try (var _ = releasedNode;
                var _ = upgradedNode;
                var _ = admin) {
            releasedNode = null;
            upgradedNode = null;
            admin = null;
        }
        process.ifPresent(killed -> killed.onExit().join());
    }

    @Override
    public void close() {
        if (mirror != null) {
            mirror.close();
        }
        closeNode();
    }
}
