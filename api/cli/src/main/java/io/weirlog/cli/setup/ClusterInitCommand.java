package io.weirlog.cli.setup;

import io.weirlog.cli.support.BaseCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.TextTable;
import io.weirlog.common.SafeText;
import io.weirlog.common.ShellCommand;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.tls.DevelopmentCa;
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
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "init",
        description = {
            "Write a bundle for each node of a cluster: a private file that sets the node up with TLS and logins.",
            "The output folder stores all arguments for later runs. Run the command again to add nodes,"
                    + " change configuration keys or renew the certificates. The command prints each value that it"
                    + " changes, and never replaces a token or a node's private key. Only --rebuild contacts nodes."
        })
public final class ClusterInitCommand extends BaseCommand {
    /// Base64 and the node's own files must still fit into a bundle.
    private static final int FILES_BYTES_MAX = SetupJson.BYTES_MAX / 2;

    /// Apple's systems refuse a server's certificate that is valid for longer, whoever has signed it.
    private static final int DAYS_ACCEPTED_MAX = 825;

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

    @Option(
            names = "--controller",
            paramLabel = "NAME",
            description = "Make this node a controller. New nodes fill the quorum up to three without this option."
                    + " May be repeated.")
    private List<String> controllers = List.of();

    @Option(
            names = "--no-controller",
            paramLabel = "NAME",
            description = "Make this node a plain broker, after controller remove. May be repeated.")
    private List<String> brokers = List.of();

    @Option(
            names = "--new-authority",
            description = "Create a new certificate authority, which the bundles trust beside the old one. Continue"
                    + " with --renew and then with --drop-old-authority, and install all bundles after each run.")
    private boolean newAuthority;

    @Option(
            names = "--authority-of",
            paramLabel = "DIR",
            description = "Use the certificate authority of the cluster in this folder, so that clients trust a primary"
                    + " and its standby with one ca.crt. An existing cluster continues as after --new-authority.")
    private Optional<Path> partnerPath = Optional.empty();

    @Option(
            names = "--drop-old-authority",
            description = "Stop trusting the authority that --new-authority, --authority-of or --rebuild has replaced.")
    private boolean dropOldAuthority;

    @Option(
            names = "--rebuild",
            description = "Rebuild a lost folder from what cluster pack prints on each node, which the command reads"
                    + " from standard input. The folder gets a new authority, as with --new-authority.")
    private boolean rebuild;

    @Option(names = "--renew", description = "Give all nodes new certificates for their existing private keys.")
    private boolean renew;

    @Option(names = "--days", description = "For how many days new certificates are valid; default 365.")
    private int days = 365;

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Override
    public Integer call() throws IOException, CommandFailed {
        var validity = CertificateFolder.validFor(days);
        var written = new HashSet<Path>();
        var folder = ClusterFolder.open(path, written::add);
        var before = folder.plan();
        checkOptions(before);
        var installed = rebuild ? Optional.of(InstalledNodes.read(streams().in())) : Optional.<InstalledNodes>empty();
        var start = installed.isPresent()
                ? installed.get().plan(streams()::report)
                : before.orElseGet(() -> ClusterPlan.empty(folder.newClusterId()));
        var machines = nodes.stream().map(node -> machine(node, start)).toList();
        var plan = changed(start, machines);
        var partner = partnerOf(plan);
        var review = new PlanReview(start, plan);
        var named = machines.stream().map(ClusterPlan.Machine::name).toList();
        var risks = review.risks(named);
        if (!risks.isEmpty()) {
            risks.forEach(streams()::report);
            confirmation.require(streams(), "Change " + path + "?", "changed");
        }
        folder.write(
                before,
                plan,
                new ClusterFolder.Request(validity, renew, newAuthority, dropOldAuthority, partner, installed));

        review.warnings().forEach(streams()::report);
        warnOfCertificates(folder.authorities(), validity, before.isEmpty());
        var done = before.isPresent() ? "updated" : rebuild ? "rebuilt" : "created";
        streams().out().println(done + " cluster " + plan.id() + " in " + path);
        explain(folder, plan, written, before.isPresent() ? review.changes() : List.of());
        return ExitCode.OK;
    }

    private Optional<ClusterFolder> partnerOf(ClusterPlan plan) throws IOException, CommandFailed {
        if (partnerPath.isEmpty()) {
            return Optional.empty();
        }
        var partner = ClusterFolder.open(partnerPath.get(), _ -> {});
        partner.checkPartnerOf(plan);
        return Optional.of(partner);
    }

    private void checkOptions(Optional<ClusterPlan> before) throws CommandFailed {
        boolean changesCluster = renew || newAuthority || dropOldAuthority || !removed.isEmpty();
        if (rebuild) {
            if (before.isPresent()) {
                throw new CommandFailed(path + " holds cluster " + before.get().id()
                        + " already: move that folder away, or give an empty one with --out");
            }
            if (changesCluster || !nodes.isEmpty() || !names.isEmpty()) {
                throw usageError("--rebuild takes the nodes and certificates as they are: change them in a later run");
            }
        } else if (before.isEmpty() && (nodes.isEmpty() || changesCluster)) {
            throw usageError(path + " holds no cluster: give its folder with --out, or only the nodes of a new one."
                    + " If the folder is lost, use --rebuild");
        }
        if (newAuthority && dropOldAuthority) {
            throw usageError("--new-authority and --drop-old-authority are separate steps, with --renew between them");
        }
        if (partnerPath.isPresent() && (newAuthority || dropOldAuthority)) {
            throw usageError(
                    "--authority-of takes the place of --new-authority, and --drop-old-authority is a later step");
        }
        if (controllers.stream().anyMatch(brokers::contains)) {
            throw usageError("--controller and --no-controller name the same node");
        }
    }

    private ClusterPlan changed(ClusterPlan start, List<ClusterPlan.Machine> machines) throws IOException {
        var plan = start.without(removed)
                .with(machines, controllers)
                .withRole(brokers, false)
                .withNames(names.stream()
                        .flatMap(text -> CertificateFolder.names(text).stream())
                        .toList())
                .withKeys(allSettings(), fileContents());
        if (plan.nodes().isEmpty()) {
            throw usageError("no node would remain in cluster " + plan.id());
        }
        if (new PlanReview(start, plan).replacesAllControllers() && !brokers.isEmpty()) {
            throw usageError("none of the present controllers would remain, so the new ones would found a second"
                    + " cluster: first add them and install their bundles, and give --no-controller in a later run");
        }
        if (plan.files().values().stream().mapToInt(String::length).sum() > FILES_BYTES_MAX) {
            throw usageError("the files for " + String.join(", ", plan.files().keySet()) + " are too large");
        }
        return plan;
    }

    private void warnOfCertificates(Authorities authorities, DevelopmentCa.Validity validity, boolean isNew) {
        var expiry = authorities.first().getNotAfter().toInstant();
        if (expiry.isBefore(validity.validFrom().plus(validity.length()))) {
            streams()
                    .report(
                            "the authority expires at " + expiry
                                    + ", and clients then refuse all its certificates: replace it before, as docs/guides/setup.md describes");
        }
        // A certificate begins some minutes early, and those count.
        if (days >= DAYS_ACCEPTED_MAX) {
            streams()
                    .report("macOS and iOS refuse certificates that are valid for more than " + DAYS_ACCEPTED_MAX
                            + " days: if clients run there, renew with "
                            + ShellCommand.format("--days %s", DAYS_ACCEPTED_MAX - 1) + " or less");
        }
        if (isNew && !authorities.hasRootOfFirst()) {
            streams()
                    .report("ca.crt lacks the root above its authority, so clients that use OpenSSL cannot trust that"
                            + " file: give them the root's certificate instead");
        }
    }

    private ClusterPlan.Machine machine(String argument, ClusterPlan known) {
        var parts = argument.split("=", 2);
        if (parts.length < 2 || parts[1].isBlank()) {
            throw usageError("'" + argument + "' lacks a rack: write NAME=RACK, such as node-1=a");
        }
        if (parts[1].codePoints().anyMatch(SafeText::isUnsafe)) {
            throw usageError("the rack " + SafeText.quoted(parts[1]) + " has a control or invisible character");
        }
        var machine = new ClusterPlan.Machine(CertificateFolder.names(parts[0]), parts[1]);
        if (machine.rack().contains("=")) {
            throw usageError(machine.name() + " would be one node in the rack '" + machine.rack()
                    + "': put spaces between the nodes");
        }
        var problem = CertificateFolder.hostProblem(machine.name());
        if (problem.isPresent() && known.node(machine.name()).isEmpty()) {
            throw usageError(problem.get());
        }
        return machine;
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

    private void explain(ClusterFolder folder, ClusterPlan plan, Set<Path> written, List<String> changes)
            throws IOException, CommandFailed {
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
        if (!changes.isEmpty()) {
            out.println("Changes:");
            changes.forEach(change -> out.println("  " + change));
            out.println();
        }
        out.println("On each node, in the unpacked tarball:  sudo ./install BUNDLE");
        out.println("For your own commands:                  . " + ShellCommand.quote(folder.environment()));
        out.println(
                "Keep the folder private and backed up: it holds the authority's key and the administrator's token.");
        switch (folder.nextStep(plan)) {
            case NONE -> {
                // The authority is not being replaced.
            }
            case RENEW ->
                out.println("The authority is new. Install all bundles, give " + path.resolve("ca.crt")
                        + " to all clients, and then run cluster init --renew.");
            case DROP ->
                out.println("The old authority is still trusted. Install all bundles, and then run"
                        + " cluster init --drop-old-authority.");
        }
    }
}
