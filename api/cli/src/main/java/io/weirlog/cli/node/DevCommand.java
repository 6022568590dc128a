package io.weirlog.cli.node;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.log.store.StoreLocation;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.AdvertisedHosts;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.config.ConfigKey;
import io.weirlog.server.config.ConfigResult;
import io.weirlog.server.config.ConfigSources.Flag;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.ListenerConfig;
import io.weirlog.server.config.ListenerKeys;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.NodeKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "dev", description = "Run a local development cluster in one process, until Ctrl-C.")
public final class DevCommand extends NodeCommand {
    /// A single node has no peers, so its internal and Raft ports can be any free ports.
    private static final Map<String, String> DEFAULTS = Map.of(
            NodeKeys.CLIENT_HOST.name(), "127.0.0.1",
            NodeKeys.INTERNAL_PORT.name(), "0",
            NodeKeys.RAFT_PORT.name(), "0",
            // The HTTP port is reachable only from this machine.
            NodeKeys.HTTP_RECORDS_ENABLE.name(), "true");

    /// Kafka tutorials expect these settings.
    private static final Map<String, String> FOR_KAFKA = Map.of(
            NodeKeys.AUTO_CREATE_TOPICS_ENABLE.name(), "true",
            NodeKeys.GROUP_INITIAL_REBALANCE_DELAY_MS.name(), "0");

    /// A person who tries the archive should see it work within seconds.
    private static final Map<String, String> FOR_ARCHIVE = Map.of(
            ArchiveKeys.ARCHIVE_INTERVAL_MS.name(), "5000",
            ArchiveKeys.ARCHIVE_CHECKPOINT_INTERVAL_MS.name(), "5000");

    @Option(names = "--nodes", paramLabel = "N", description = "How many nodes: 1, 3 or 5; default 1.")
    private int nodes = 1;

    @Option(names = "--data-dir", paramLabel = "DIR", description = "The data directory; default ./weirlog-data.")
    private Optional<String> dataDir = Optional.empty();

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "The port for clients; default 7171, 0 for any free one.")
    private Optional<String> port = Optional.empty();

    @Option(
            names = "--kafka",
            paramLabel = "PORT",
            arity = "0..1",
            fallbackValue = "9092",
            description = "Also serve Kafka clients, on this port; default 9092, 0 for any free one. With several"
                    + " nodes, the other nodes take the next free ports. If a Kafka client requests a missing"
                    + " topic, the topic is created automatically.")
    private Optional<String> kafka = Optional.empty();

    @Option(
            names = "--schemas",
            paramLabel = "PORT",
            arity = "0..1",
            fallbackValue = "8081",
            description = "Also serve a schema registry, on this port; default 8081, 0 for any free one. With several"
                    + " nodes, the other nodes take the next free ports.")
    private Optional<String> schemas = Optional.empty();

    @Option(
            names = "--archive",
            paramLabel = "URL",
            arity = "0..1",
            fallbackValue = "",
            description = "Use this directory or bucket as the archive. New topics"
                    + " are archived every five seconds. The default is the directory weirlog-archive beside"
                    + " the data directory.")
    private Optional<String> archive = Optional.empty();

    private Optional<DevFolders> folders = Optional.empty();

    @Override
    public Integer call() throws NodeStartException, CommandFailed {
        if (nodes != 1 && nodes != 3 && nodes != 5) {
            throw usageError("--nodes: 1, 3 or 5, not " + nodes);
        }
        var flags = new ArrayList<Flag>();
        boolean anyPort = port.filter("0"::equals).isPresent();
        dataDir.ifPresent(given -> flags.add(new Flag(NodeKeys.DATA_DIR.name(), given, "--data-dir")));
        port.ifPresent(given -> flags.add(new Flag(NodeKeys.CLIENT_PORT.name(), given, "--port")));
        kafka.ifPresent(given -> flags.add(new Flag(NodeKeys.KAFKA_PORT.name(), given, "--kafka")));
        schemas.ifPresent(given -> flags.add(new Flag(NodeKeys.SCHEMAS_PORT.name(), given, "--schemas")));
        var defaults = new HashMap<>(DEFAULTS);
        if (kafka.isPresent()) {
            defaults.putAll(FOR_KAFKA);
        }
        if (archive.isPresent()) {
            var url = archive.get().isEmpty() ? defaultArchive(defaults, flags) : archive.get();
            flags.add(archiveFlag(url));
            defaults.putAll(FOR_ARCHIVE);
        }
        if (anyPort) {
            defaults.put(NodeKeys.HTTP_PORT.name(), "0"); // If the client port is any free one, so is the HTTP port.
        }
        var result = options.load(defaults, List.copyOf(flags));
        if (result instanceof ConfigResult.Valid(var config, var _)
                && !AdvertisedHosts.isLoopback(config.network().clientHost())) {
            defaults.remove(NodeKeys.HTTP_RECORDS_ENABLE.name());
            result = options.load(defaults, List.copyOf(flags));
        }
        if (result instanceof ConfigResult.Valid(var config, var _)) {
            var folder = config.archive()
                    .flatMap(store -> store.location() instanceof StoreLocation.Folder(var root)
                            ? Optional.of(root)
                            : Optional.empty());
            folders = Optional.of(DevFolders.beforeStart(config.dataDir(), folder));
        }
        return switch (result) {
            case ConfigResult.Valid(var config, var _)
            when nodes > 1 && !options.printConfig() -> runSeveral(config, defaults, flags);
            case ConfigResult.Valid _, ConfigResult.Invalid _ -> run(result);
        };
    }

    /// Loads the configuration to find the data directory. The caller reports an invalid configuration.
    private String defaultArchive(Map<String, String> defaults, List<Flag> flags) {
        var provisional = new ArrayList<>(flags);
        provisional.add(archiveFlag(DevFolders.ARCHIVE));
        return options.load(defaults, provisional) instanceof ConfigResult.Valid(var config, var _)
                ? DevFolders.defaultArchive(config.dataDir(), Path.of("").toAbsolutePath())
                        .toString()
                : DevFolders.ARCHIVE;
    }

    private static Flag archiveFlag(String url) {
        return new Flag(ArchiveKeys.ARCHIVE_URL.name(), url, "--archive");
    }

    @Override
    void started() {
        folders.ifPresent(DevFolders::afterStart);
    }

    /// Adds the addresses of the console and the registry and, if the Kafka port was requested, a command to try that
    /// port. The archive's directory comes last, because scripts may count the lines.
    @Override
    String greeting(RunningNodes nodes) {
        var registry = nodes.schemasAddresses();
        var ready = super.greeting(nodes)
                + nodes.consoleAddress().map("%nconsole %s"::formatted).orElse("")
                + (registry.isEmpty() ? "" : "%nschemas %s".formatted(registry));
        var addresses = nodes.kafkaAddresses();
        var forKafka = kafka.isEmpty() || addresses.isEmpty()
                ? ""
                : "%nkafka %s%n  kcat -b %s -L".formatted(addresses, addresses.split(",", 2)[0]);
        return ready
                + forKafka
                + folders.flatMap(DevFolders::archive)
                        .map("%narchive %s"::formatted)
                        .orElse("");
    }

    private int runSeveral(NodeConfig base, Map<String, String> defaults, List<Flag> ownFlags)
            throws NodeStartException, CommandFailed {
        var cluster = DevCluster.open(base.dataDir(), nodes, base.network().clientPort());
        List<NodeConfig> configs = new ArrayList<>();
        var kafkaPort =
                base.network().kafka().map(own -> OptionalInt.of(own.port())).orElseGet(OptionalInt::empty);
        Set<Integer> taken = new HashSet<>(cluster.allPorts());
        for (int number = 1; number <= nodes; number++) {
            var ports = cluster.ports().get(number - 1);
            var flags = new ArrayList<>(ownFlags);
            flags.add(flag(NodeKeys.NODE_ID, number));
            flags.add(flag(NodeKeys.CLUSTER_ID, cluster.clusterId()));
            flags.add(flag(NodeKeys.DATA_DIR, cluster.folder().resolve("node-" + number)));
            flags.add(flag(NodeKeys.CLIENT_PORT, ports.client()));
            flags.add(flag(NodeKeys.INTERNAL_PORT, ports.internal()));
            flags.add(flag(NodeKeys.RAFT_PORT, ports.raft()));
            flags.add(flag(ControllerKeys.CONTROLLER_QUORUM, cluster.quorum()));
            flags.add(port(NodeKeys.HTTP_PORT, base.network().httpPort(), number, taken));
            flags.add(port(NodeKeys.KAFKA_PORT, kafkaPort, number, taken));
            flags.add(port(NodeKeys.SCHEMAS_PORT, base.coordination().schemas().port(), number, taken));
            // The nodes cannot share the ports of further listeners.
            ListenerConfig.of(base).stream()
                    .skip(1)
                    .map(listener -> ListenerKeys.ofEndpoint(listener.endpoint(), "port"))
                    .forEach(key -> flags.add(new Flag(key, "off", key)));
            switch (options.load(defaults, flags)) {
                case ConfigResult.Valid(var config, var _) -> configs.add(config);
                case ConfigResult.Invalid invalid -> {
                    return refused(invalid);
                }
            }
        }
        return serve(configs);
    }

    /// The first node has the port that was asked for, the others the next free ones.
    private static Flag port(ConfigKey<OptionalInt> key, OptionalInt first, int node, Set<Integer> taken)
            throws NodeStartException {
        if (first.isEmpty()) {
            return flag(key, "off");
        }
        if (first.getAsInt() == 0 || node == 1) {
            taken.add(first.getAsInt());
            return flag(key, first.getAsInt());
        }
        try {
            return flag(key, DevCluster.free(first.getAsInt(), taken));
        } catch (IOException e) {
            throw new NodeStartException("no port is left for " + key.name() + ": " + e.getMessage(), e);
        }
    }

    private static Flag flag(ConfigKey<?> key, Object value) {
        return new Flag(key.name(), value.toString(), "--nodes");
    }
}
