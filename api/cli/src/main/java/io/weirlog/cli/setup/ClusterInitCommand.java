package io.weirlog.cli.setup;

import io.weirlog.cli.support.BaseCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.TextTable;
import io.weirlog.common.SafeText;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.config.NodeKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "init",
        description = {
            "Write a bundle for each node of a cluster: a private file that sets the node up with TLS,"
                    + " logins and the safe defaults.",
            "The output folder stores all arguments for later runs. Run the command again to add nodes,"
                    + " change configuration keys or renew the certificates. The command never replaces a"
                    + " private key or a token. It contacts no node."
        })
public final class ClusterInitCommand extends BaseCommand {
    /// Base64 and the node's own files must still fit into a bundle.
    private static final int FILES_BYTES_MAX = SetupJson.BYTES_MAX / 2;

    @Parameters(
            paramLabel = "NAME=RACK",
            description = "A node: the host name at which clients and nodes reach it, and its rack or zone. To put"
                    + " further names into the node's certificate, append them to NAME, separated by commas.")
    private List<String> nodes = List.of();

    @Option(names = "--out", paramLabel = "DIR", description = "The output folder; default 'cluster'.")
    private Path path = Path.of("cluster");

    @Option(
            names = "--archive",
            paramLabel = "URL",
            description = "The store for backups: a directory that all nodes share, or s3://BUCKET[/FOLDER].")
    private Optional<String> archive = Optional.empty();

    @Option(
            names = "--name",
            paramLabel = "BALANCER",
            description = "A further name in all certificates, such as that of a load balancer. May be repeated.")
    private List<String> names = List.of();

    @Option(names = "--kafka", description = "Serve Kafka clients, on port 9092.")
    private boolean kafka;

    @Option(names = "--schemas", description = "Serve the schema registry, on port 8081.")
    private boolean schemas;

    @Option(
            names = {"-c", "--set"},
            paramLabel = "KEY=VALUE",
            description =
                    "Set a configuration key on all nodes. An empty value removes the key again. May be" + " repeated.")
    private Map<String, String> settings = new TreeMap<>();

    @Option(
            names = "--file",
            paramLabel = "KEY=FILE",
            description = "Copy a file into all bundles, for a configuration key that names a file, such as"
                    + " archive.s3.credentials.file. May be repeated.")
    private Map<String, Path> files = new TreeMap<>();

    @Option(
            names = "--remove",
            paramLabel = "NAME",
            description = "Forget a node, and delete its private key. May be repeated.")
    private List<String> removed = List.of();

    @Option(names = "--renew", description = "Give all nodes new certificates for their existing private keys.")
    private boolean renew;

    @Option(names = "--days", description = "For how many days new certificates are valid; default 365.")
    private int days = 365;

    @Override
    public Integer call() throws IOException, CommandFailed {
        var validity = CertificateFolder.validFor(days);
        var written = new HashSet<Path>();
        var folder = new ClusterFolder(path, new FileOutput(Optional.empty(), written::add));
        var before = folder.plan();
        if (before.isEmpty() && (nodes.isEmpty() || renew || !removed.isEmpty())) {
            throw usageError(path + " holds no cluster: give its folder with --out, or only the nodes of a new one");
        }
        var plan = before.orElseGet(() -> ClusterPlan.empty(folder.newClusterId()))
                .without(removed)
                .with(nodes.stream().map(this::machine).toList())
                .withNames(names.stream()
                        .flatMap(text -> CertificateFolder.names(text).stream())
                        .toList())
                .withKeys(allSettings(), fileContents());
        if (plan.nodes().isEmpty()) {
            throw usageError("no node would remain in cluster " + plan.id());
        }
        if (plan.files().values().stream().mapToInt(String::length).sum() > FILES_BYTES_MAX) {
            throw usageError("the files for " + String.join(", ", plan.files().keySet()) + " are too large");
        }
        var authorityExpiry = folder.write(before, plan, validity, renew);
        if (authorityExpiry.isBefore(validity.validFrom().plus(validity.length()))) {
            streams()
                    .report(
                            "the authority expires at " + authorityExpiry
                                    + ", and clients then refuse all its certificates: replace it before, as docs/guides/setup.md describes");
        }
        streams().out().println((before.isEmpty() ? "created" : "updated") + " cluster " + plan.id() + " in " + path);
        explain(folder, plan, written);
        return ExitCode.OK;
    }

    private ClusterPlan.Machine machine(String argument) {
        var parts = argument.split("=", 2);
        if (parts.length < 2 || parts[1].isBlank()) {
            throw usageError("'" + argument + "' lacks a rack: write NAME=RACK, such as node-1=a");
        }
        if (parts[1].codePoints().anyMatch(SafeText::isUnsafe)) {
            throw usageError("the rack " + SafeText.quoted(parts[1]) + " has a control or invisible character");
        }
        return new ClusterPlan.Machine(CertificateFolder.names(parts[0]), parts[1]);
    }

    private Map<String, String> allSettings() {
        var all = new TreeMap<String, String>();
        archive.ifPresent(url -> all.put(ArchiveKeys.ARCHIVE_URL.name(), url));
        if (kafka) {
            all.put(NodeKeys.KAFKA_PORT.name(), "9092");
        }
        if (schemas) {
            all.put(NodeKeys.SCHEMAS_PORT.name(), "8081");
        }
        all.putAll(settings);
        return all;
    }

    private Map<String, String> fileContents() throws IOException {
        var contents = new TreeMap<String, String>();
        for (var file : files.entrySet()) {
            try (var input = Files.newInputStream(file.getValue())) {
                contents.put(file.getKey(), SetupJson.encode(input.readNBytes(FILES_BYTES_MAX)));
            }
        }
        return contents;
    }

    private void explain(ClusterFolder folder, ClusterPlan plan, Set<Path> written) {
        var table = new TextTable("NODE", "ID", "RACK", "ROLES", "BUNDLE");
        for (var node : plan.nodes()) {
            var bundle = folder.bundle(node);
            table.row(
                    node.name(),
                    node.id(),
                    node.machine().rack(),
                    node.roles(),
                    written.contains(bundle) ? bundle : "unchanged");
        }
        var out = streams().out();
        out.println(table);
        out.println();
        out.println("On each node, in the unpacked tarball:  sudo ./install BUNDLE");
        out.println("For your own commands:                  . " + folder.environment());
        out.println(
                "Keep the folder private and backed up: it holds the authority's key and the administrator's token.");
    }
}
