package io.weirlog.junit;

import static java.util.Map.entry;

import io.weirlog.server.ListenerNames;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.ConfigKeys;
import io.weirlog.server.config.ConfigResult;
import io.weirlog.server.config.ConfigSources;
import io.weirlog.server.config.ConfigSources.Flag;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.NodeConfigLoader;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.listener.ClientPort;
import io.weirlog.server.node.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;

/// The node of an [EmbeddedBroker] and its data directory. Only this class refers to server classes, so that an older
/// Java can still load the other classes and report the version mismatch.
final class EmbeddedNode implements AutoCloseable {
    private static final Map<String, String> DEFAULTS = Map.ofEntries(
            entry(NodeKeys.CLIENT_HOST.name(), "127.0.0.1"),
            entry(NodeKeys.CLIENT_PORT.name(), "0"),
            entry(NodeKeys.INTERNAL_PORT.name(), "0"),
            entry(NodeKeys.RAFT_PORT.name(), "0"),
            entry(NodeKeys.HTTP_PORT.name(), "off"),
            entry(NodeKeys.KAFKA_PORT.name(), "0"),
            entry(NodeKeys.AUTO_CREATE_TOPICS_ENABLE.name(), "true"),
            entry(NodeKeys.GROUP_INITIAL_REBALANCE_DELAY_MS.name(), "0"),
            // The data does not outlive the process, so writes need no fsync.
            entry(ConfigKeys.TOPIC_DEFAULTS_PREFIX + "durability", "page-cache"),
            entry(StorageKeys.DISK_RESERVE.name(), "0"));

    private final Path folder;
    private final Node node;

    private EmbeddedNode(Path folder, Node node) {
        this.folder = folder;
        this.node = node;
    }

    static EmbeddedNode start(Map<String, String> settings) {
        var folder = newFolder();
        try {
            var ports = ServiceLoader.load(ClientPort.class, EmbeddedNode.class.getClassLoader()).stream()
                    .map(ServiceLoader.Provider::get)
                    .toList();
            return new EmbeddedNode(folder, Node.start(config(folder, settings), ports));
        } catch (NodeStartException e) {
            delete(folder);
            throw new IllegalStateException("the embedded broker does not start: " + e.getMessage(), e);
        } catch (RuntimeException | Error e) {
            // For example, a LinkageError occurs if the application uses another version of a library.
            delete(folder);
            throw e;
        }
    }

    private static NodeConfig config(Path folder, Map<String, String> settings) {
        var given = settings.entrySet().stream()
                .map(setting -> new Flag(setting.getKey(), setting.getValue(), "setting of the embedded broker"))
                .toList();
        var sources = new ConfigSources(Optional.empty(), Map.of(), given, DEFAULTS)
                .withFlag(NodeKeys.DATA_DIR, folder.toString());
        var result = NodeConfigLoader.load(sources);
        if (result instanceof ConfigResult.Valid valid) {
            return valid.config();
        }
        throw new IllegalArgumentException(
                "the embedded broker cannot have these settings: " + ((ConfigResult.Invalid) result).problems());
    }

    String address() {
        return node.clientAddress();
    }

    String kafkaAddress() {
        return node.address(ListenerNames.KAFKA)
                .orElseThrow(() -> new IllegalStateException("the setting kafka.port of the embedded broker is off"));
    }

    @Override
    public void close() {
        node.close();
        delete(folder);
    }

    /// Creates the data directory. Its name has the process id, which helps to identify leftovers from crashes.
    private static Path newFolder() {
        try {
            return Files.createTempDirectory(
                    "weirlog-test-" + ProcessHandle.current().pid() + "-");
        } catch (IOException e) {
            throw new UncheckedIOException("the embedded broker has no place for its data", e);
        }
    }

    private static void delete(Path folder) {
        try (var files = Files.walk(folder)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the data of the embedded broker remain in " + folder, e);
        }
    }
}
