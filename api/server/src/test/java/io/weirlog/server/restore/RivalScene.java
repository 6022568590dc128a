package io.weirlog.server.restore;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.restore.RestoreScene.records;
import static io.weirlog.server.restore.RestoreScene.write;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.WeirlogException;
import io.weirlog.fixture.Folders;
import io.weirlog.fixture.FreePorts;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.NodeCalls;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.RestoreOptions;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.BrokerArchiveStatus;
import io.weirlog.v1.CheckHealthRequest;
import io.weirlog.v1.DescribeArchiveRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/// Starts and copies clusters of one node that share a store.
public abstract class RivalScene {
    public static final String BRIEFLY = "200";
    public static final String A_DAY = "86400000";

    final Path folder;
    final RestoreScene scene;

    /// Of the node that started last.
    int internalPort;

    RivalScene(Path folder) throws IOException {
        this.folder = folder;
        this.scene = new RestoreScene(Files.createDirectory(folder.resolve("store")));
    }

    TestNode start(String name, String keepMillis) throws NodeStartException {
        internalPort = FreePorts.next();
        return scene.archiving(NodeSetup.in(folder.resolve(name)))
                .with(NodeKeys.INTERNAL_PORT, Integer.toString(internalPort))
                .with(ArchiveKeys.ARCHIVE_KEEP_MS, keepMillis)
                .start();
    }

    /// Returns the name of the backup.
    String archiveTen(String... topics) throws Exception {
        try (var old = start("old", A_DAY)) {
            return scene.archiveTen(old, topics);
        }
    }

    Set<String> archiveMore(String keepMillis) throws Exception {
        var manifests = scene.files("", ".manifest");
        try (var old = start("old", keepMillis)) {
            write(old.client(), "x", 0, 20);
            scene.awaitBackup(old.client(), "x");
            await(
                    "a sweep",
                    () -> keepMillis.equals(A_DAY) || manifests.stream().noneMatch(Files::exists));
            return records(old.client(), "x");
        }
    }

    public static void awaitStopped(NodeCalls node, String cause) {
        await(cause, () -> status(node).getFolderTaken());
        assertTrue(status(node).getProblem().contains(cause), status(node)::toString);
    }

    public static BrokerArchiveStatus status(NodeCalls node) {
        return node.cluster()
                .describeArchive(DescribeArchiveRequest.getDefaultInstance())
                .getBrokers(0);
    }

    public static String health(NodeCalls node) {
        return node.cluster()
                .checkHealth(CheckHealthRequest.getDefaultInstance())
                .toString();
    }

    public static void awaitAccepted(Runnable call) {
        await(() -> {
            try {
                call.run();
                return true;
            } catch (WeirlogException tooEarly) {
                return false;
            }
        });
    }

    public static RestoreOptions topic(String backup, String name) {
        return new RestoreOptions(Optional.of(backup), Optional.of(name), Optional.empty(), true);
    }

    void copy(String from, String to) throws IOException {
        Folders.copy(folder.resolve(from), folder.resolve(to));
    }
}
