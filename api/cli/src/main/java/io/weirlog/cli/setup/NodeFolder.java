package io.weirlog.cli.setup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Streams;
import io.weirlog.common.Crc;
import io.weirlog.server.config.ConfigOrigin;
import io.weirlog.server.config.ConfigResult;
import io.weirlog.server.config.ConfigSources;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.NodeConfigLoader;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.node.directory.NodeDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The place of a bundle on its node's machine.
///
/// ```
/// weirlog.yaml       its first line has the checksum of the others, which shows whether somebody has edited them
/// weirlog.yaml.new   the bundle's changed configuration, if weirlog.yaml was edited
/// weirlog.yaml.old   the installer's example, which the first bundle has replaced
/// secrets/KEY        the bundle's files
/// admin.env          the administrator's connection, for commands on this machine
/// ```
final class NodeFolder {
    static final String CONFIG = "weirlog.yaml";
    static final String SECRETS = "secrets";

    private static final String HEADER = "# From a bundle. Later bundles replace this file until you edit it. ";

    /// The `cluster.id` of the installer's example.
    private static final String EXAMPLE_CLUSTER = "my-cluster";

    private static final String LOST_FOLDER = ". If that cluster's folder is lost, rebuild it with"
            + " weirlog cluster init --rebuild, as docs/guides/setup.md describes";

    private static final Pattern PLAIN_YAML = Pattern.compile("(?i)(?!null$)[\\w/][\\w/.,@-]*");

    private final Path configFile;
    private final Path secrets;
    private final Bundle bundle;
    private final SortedMap<String, String> settings;
    private final Identity node;

    record Identity(String nodeId, String clusterId) {
        @Override
        public String toString() {
            return "node " + nodeId + (clusterId.isEmpty() ? "" : " of cluster " + clusterId);
        }
    }

    /// @param dataDir the data directory, unless the bundle names one
    NodeFolder(Path path, Path dataDir, Bundle bundle) {
        this.configFile = path.resolve(CONFIG).toAbsolutePath().normalize();
        this.secrets = configFile.resolveSibling(SECRETS);
        this.bundle = bundle;
        this.settings = bundle.settingsWithFilesIn(secrets);
        settings.putIfAbsent(
                NodeKeys.DATA_DIR.name(), dataDir.toAbsolutePath().normalize().toString());
        var config = bundle.config();
        this.node = new Identity(config.nodeId().toString(), config.clusterId().orElse(""));
    }

    Identity node() {
        return node;
    }

    /// Returns the place of the bundle's file for this key.
    Path file(String key) {
        return secrets.resolve(key);
    }

    /// Returns whether this user owns one of the written secrets, which nobody else can then read.
    boolean hasSecretOf(String user) throws IOException {
        for (var key : bundle.files().keySet()) {
            if (Files.getOwner(file(key)).getName().equals(user)) {
                return true;
            }
        }
        return false;
    }

    /// Refuses the bundle if the configuration or the data here belong to another node.
    ///
    /// @return whether they show that this is the bundle's node
    boolean checkOwner() throws IOException, CommandFailed {
        boolean hasData = checkData(wantedDataDir());
        if (!Files.exists(configFile)) {
            return hasData;
        }
        hasData |= checkData(usedDataDir());
        if (isExample()) {
            return hasData;
        }
        refuseUnless(configured(), configFile, ", or remove that file if its node is not needed");
        return true;
    }

    private Path wantedDataDir() {
        return Path.of(settings.getOrDefault(NodeKeys.DATA_DIR.name(), ""));
    }

    private Path usedDataDir() {
        return configFile.resolveSibling(NodeConfigLoader.valueOf(installed(), NodeKeys.DATA_DIR));
    }

    /// The node's own reader would repair the identity file, and this check must not write.
    private boolean checkData(Path dataDir) throws IOException, CommandFailed {
        var file = dataDir.resolve("node.properties");
        if (Files.notExists(file)) {
            return false;
        }
        var properties = new Properties();
        try (var input = Files.newInputStream(file)) {
            properties.load(input);
        }
        var owner = new Identity(properties.getProperty("node.id", ""), properties.getProperty("cluster.id", ""));
        if (!owner.equals(node) && NodeDirectory.isFree(dataDir, partitionDirs(), properties)) {
            return false;
        }
        refuseUnless(owner, dataDir, ", or give this one an empty data directory");
        return true;
    }

    private List<Path> partitionDirs() {
        return settings.containsKey(NodeKeys.DATA_DIRS.name())
                ? bundle.config().logs().directories()
                : List.of();
    }

    private void refuseUnless(Identity found, Path place, String remedy) throws CommandFailed {
        if (!found.equals(node)) {
            // A lost folder is the usual reason for another id, and the node is then sound.
            boolean isOtherCluster = !found.clusterId().equals(node.clusterId()) && Files.isDirectory(secrets);
            throw new CommandFailed("the bundle is for " + node + ", but " + place + " belongs to " + found
                    + ": take this node's bundle" + (isOtherCluster ? LOST_FOLDER : remedy));
        }
    }

    private ConfigSources installed() {
        return new ConfigSources(Optional.of(configFile), Map.of(), List.of(), Map.of());
    }

    private Identity configured() {
        return new Identity(
                NodeConfigLoader.valueOf(installed(), NodeKeys.NODE_ID).toString(),
                NodeConfigLoader.find(installed(), NodeKeys.CLUSTER_ID).orElse(""));
    }

    private boolean isExample() {
        return configured().clusterId().equals(EXAMPLE_CLUSTER);
    }

    /// The files come first, so that a configuration never names a missing one.
    void write(FileOutput output, Streams streams) throws IOException, CommandFailed {
        FileOutput.createDirectory(secrets);
        for (var file : bundle.files().entrySet()) {
            output.secret(file(file.getKey()), SetupJson.decode(file.getValue()));
        }
        output.secret(configFile.resolveSibling(AdminEnvironment.NAME), environment());
        if (!Files.exists(configFile)) {
            output.plain(configFile, header(yaml()) + yaml());
            return;
        }
        var former = new String(Files.readAllBytes(configFile), UTF_8);
        boolean isUnedited = former.startsWith(header(former.substring(former.indexOf('\n') + 1)));
        if (isUnedited && checkData(usedDataDir()) && !checkData(wantedDataDir())) {
            streams.report(
                    "data.dir stays " + usedDataDir() + ", because the node's data are not in " + wantedDataDir());
            settings.put(NodeKeys.DATA_DIR.name(), usedDataDir().toString());
        }
        var body = yaml();
        var text = header(body) + body;
        if (former.contains(header(body))) {
            return;
        }
        if (isExample()) {
            output.plain(configFile.resolveSibling("weirlog.yaml.old"), former);
            output.plain(configFile, text);
        } else if (isUnedited) {
            output.plain(configFile, text);
            streams.out().println("the configuration has changed: it applies from the node's next start");
        } else if (!hasSettingsOfBundle()) {
            var proposal = configFile.resolveSibling("weirlog.yaml.new");
            output.plain(proposal, text);
            streams.report(configFile + " was edited, and stays as it is: take the changes from " + proposal);
        }
    }

    private boolean hasSettingsOfBundle() {
        try {
            return settingsIn(configFile).equals(settings);
        } catch (CommandFailed _) {
            return false;
        }
    }

    /// Returns the keys that a configuration file sets.
    static Map<String, String> settingsIn(Path file) throws CommandFailed {
        return switch (NodeConfigLoader.load(new ConfigSources(Optional.of(file), Map.of(), List.of(), Map.of()))) {
            case ConfigResult.Valid valid ->
                valid.settings().stream()
                        .filter(setting -> setting.origin() instanceof ConfigOrigin.File)
                        .collect(Collectors.toMap(ConfigResult.Setting::key, ConfigResult.Setting::value));
            case ConfigResult.Invalid(var problems) ->
                throw new CommandFailed(problems.getFirst().toString());
        };
    }

    /// Names the controllers too, because this node is often down when somebody types commands on its machine.
    private String environment() {
        var config = bundle.config();
        var controllers = config.cluster().controllers().stream().map(NodeConfig.Controller::host);
        var text = AdminEnvironment.text(
                Stream.concat(config.network().advertisedHost().stream(), controllers),
                config,
                file(SecurityKeys.TLS_CA.name()),
                file(SecurityKeys.AUTH_ADMIN_TOKEN_FILE.name()));
        return config.network()
                        .tls()
                        .filter(tls -> tls.clientAuth() == NodeConfig.ClientAuth.REQUIRED)
                        .isEmpty()
                ? text
                : text
                        + AdminEnvironment.certificate(
                                file(SecurityKeys.TLS_CERTIFICATE.name()), file(SecurityKeys.TLS_KEY.name()));
    }

    private String yaml() {
        var text = new StringBuilder();
        settings.forEach((key, value) -> text.append(key)
                .append(": ")
                .append(PLAIN_YAML.matcher(value).matches() ? value : SetupJson.quoted(value))
                .append('\n'));
        return text.toString();
    }

    private static String header(String body) {
        return HEADER + "crc32c=" + Crc.hex(body.getBytes(UTF_8)) + "\n";
    }
}
