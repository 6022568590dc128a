package io.weirlog.cli.setup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Maps;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.common.DirectoryLock;
import io.weirlog.common.ShellCommand;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.tls.DevelopmentCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The administrator's folder. No run replaces a token, or the key of a node that stays. The run after an interrupted
/// one completes the folder, or names the key that was left without a certificate.
///
/// ```
/// cluster.json                 the plan
/// ca.crt, ca.key               the authority
/// ca.former, ca.pending        exist during an [AuthorityChange]
/// NAME.crt, NAME.key           a node's certificate and key
/// admin-token, metrics-token
/// NAME.bundle, admin.env       follow from the files above
/// ```
final class ClusterFolder {
    private static final String LOCK = ".lock";
    private static final int TOKEN_BYTES = 32;
    private static final int ID_BYTES = 6;
    private static final int ID_NAME_CHARS_MAX = 40;
    /// A common name has at most 64 characters.
    private static final int AUTHORITY_ID_CHARS_MAX = 46;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final Path path;
    private final FileOutput output;
    private final CertificateFolder certificates;
    private final AuthorityChange authorityChange;
    private final Path planFile;
    private final Path adminToken;
    private final Path metricsToken;

    /// What a run does to the certificates, besides what its plan needs.
    ///
    /// @param renews whether unchanged nodes get new certificates too
    /// @param partner the folder of the cluster whose authority this one takes
    /// @param installed the nodes from which a lost folder is rebuilt
    record Request(
            DevelopmentCa.Validity validity,
            boolean renews,
            boolean addsAuthority,
            boolean dropsAuthority,
            Optional<ClusterFolder> partner,
            Optional<InstalledNodes> installed) {}

    private ClusterFolder(Path path, FileOutput output) {
        this.path = path;
        this.output = output;
        this.certificates = new CertificateFolder(path, output);
        this.authorityChange = new AuthorityChange(certificates);
        this.planFile = path.resolve("cluster.json");
        this.adminToken = path.resolve("admin-token");
        this.metricsToken = path.resolve("metrics-token");
    }

    /// Refuses a folder that the caller could use only in part, such as one with files from a run with `sudo`.
    ///
    /// @param written learns of each file that changes
    static ClusterFolder open(Path path, Consumer<Path> written) throws IOException, CommandFailed {
        if (Files.isDirectory(path)) {
            checkAccess(Files.isReadable(path) && Files.isWritable(path), path, path);
            try (var files = Files.newDirectoryStream(path, "{.lock,cluster.json,*-token,*.key,*.crt,*.bundle}")) {
                for (var file : files) {
                    checkAccess(file.endsWith(LOCK) ? Files.isWritable(file) : Files.isReadable(file), file, path);
                }
            }
        }
        var existing = path.toAbsolutePath().normalize();
        while (Files.notExists(existing)) {
            existing = existing.resolveSibling("");
        }
        return new ClusterFolder(path, new FileOutput(Optional.empty(), written).ownedLike(existing));
    }

    private static void checkAccess(boolean isAllowed, Path file, Path folder) throws IOException, CommandFailed {
        if (!isAllowed) {
            throw new CommandFailed("cannot use " + file + ", which belongs to "
                    + Files.getOwner(file).getName() + ": if the folder is yours, run sudo chown -R "
                    + ShellCommand.quote(System.getProperty("user.name")) + " " + ShellCommand.quote(folder));
        }
    }

    Optional<ClusterPlan> plan() throws IOException, CommandFailed {
        if (!Files.exists(planFile)) {
            return Optional.empty();
        }
        try (var input = Files.newInputStream(planFile)) {
            return Optional.of(SetupJson.read(input, planFile.toString(), ClusterPlan.FORMAT, ClusterPlan.class));
        }
    }

    /// Refuses unless the cluster of `plan` can take this folder's authority.
    void checkPartnerOf(ClusterPlan plan) throws IOException, CommandFailed {
        var own = plan().orElseThrow(() ->
                new CommandFailed(path + " holds no cluster: give --authority-of the folder of the other cluster"));
        if (own.id().equals(plan.id())) {
            throw new CommandFailed(path + " holds this cluster: give --authority-of the folder of the other one");
        }
        for (var one : List.of(own, plan)) {
            if (!one.demandsOwnMark()) {
                throw new CommandFailed(
                        "the nodes of cluster " + one.id() + " would accept those of the other as their"
                                + " own: first set its tls.node.identity, as docs/guides/setup.md#your-own-authority describes");
            }
        }
        checkCertificates(Optional.of(own), own, true);
        var _ = certificates.authority("");
    }

    /// Returns an id that begins with the folder's name, so that people can tell their clusters apart.
    String newClusterId() {
        var name =
                String.valueOf(path.toAbsolutePath().normalize().getFileName()).replaceAll("[^\\w-]", "_");
        return name.substring(0, Math.min(name.length(), ID_NAME_CHARS_MAX)) + "-" + random(ID_BYTES);
    }

    /// Brings all files into line with `plan`. It writes nothing if a node would refuse its configuration.
    ///
    /// @param before the plan that the caller has read
    void write(Optional<ClusterPlan> before, ClusterPlan plan, Request request) throws IOException, CommandFailed {
        var configs = plan.nodes().stream()
                .map(node -> plan.bundleOf(node, Maps.transformValues(secretsOf(node), _ -> ""))
                        .config())
                .toList();
        FileOutput.createPrivateDirectory(path);
        try (var lock = new DirectoryLock(path.resolve(LOCK))) {
            if (!lock.tryAcquire() || !plan().equals(before)) {
                throw new CommandFailed("another command changes " + path + ": repeat this one");
            }
            FileOutput.giveToOwnerOfDirectory(path.resolve(LOCK));
            authorityChange.completePending();
            if (request.partner().isPresent() && before.isEmpty()) {
                authorityChange.share(request.partner().get().certificates);
            }
            if (request.installed().isPresent()) {
                adopt(request.installed().get(), plan);
            }
            certify(request.installed().isPresent() ? Optional.of(plan) : before, plan, request);
            // The plan precedes the bundles, so that it knows each id that a bundle has.
            output.secret(planFile, SetupJson.write(ClusterPlan.FORMAT, plan));
            for (var node : plan.nodes()) {
                writeBundle(plan, node);
            }
            output.secret(environment(), environmentText(plan, configs.getFirst()));
        }
    }

    private void adopt(InstalledNodes installed, ClusterPlan plan) throws IOException, CommandFailed {
        certificates.checkComplete(CertificateFolder.AUTHORITY);
        var _ = certificates.authority(authorityName(plan));
        for (var node : installed.nodes()) {
            output.secret(certificates.key(node.name()), node.file(SecurityKeys.TLS_KEY));
            output.plain(
                    certificates.certificate(node.name()), new String(node.file(SecurityKeys.TLS_CERTIFICATE), UTF_8));
        }
        output.secret(adminToken, installed.token(SecurityKeys.AUTH_ADMIN_TOKEN_FILE));
        output.secret(metricsToken, installed.token(SecurityKeys.AUTH_METRICS_TOKEN_FILE));
        authorityChange.adopt(
                installed.trusted(),
                installed.nodes().stream().map(InstalledNodes.Installed::name).toList());
    }

    private void certify(Optional<ClusterPlan> before, ClusterPlan plan, Request request)
            throws IOException, CommandFailed {
        var newTokens =
                Stream.of(adminToken, metricsToken).filter(Files::notExists).toList();
        // A node recognises an outdated bundle by its certificate, so whatever ends a trust comes with new
        // certificates.
        boolean drops = request.dropsAuthority() && before.isPresent() && isDropDue(before.get(), plan);
        boolean adds = request.addsAuthority() || request.partner().isPresent();
        boolean renewsLater = adds || authorityChange.isUnderWay();
        boolean renews = request.renews() || drops || (!newTokens.isEmpty() && !renewsLater);
        var due = plan.nodes().stream()
                .filter(node -> renews
                        || !certificates.hasKey(node.name())
                        || !before.flatMap(old -> old.node(node.name())
                                        .filter(former -> former.id() == node.id())
                                        .map(old::hostsOf))
                                .equals(Optional.of(plan.hostsOf(node))))
                .toList();
        boolean needsAuthority = !due.isEmpty() || !adds;
        checkCertificates(before, plan, needsAuthority);
        var authority = needsAuthority
                ? Optional.of(certificates.authority("Weirlog " + plan.id()))
                : Optional.<DevelopmentCa>empty();
        deleteRemoved(before, plan);
        for (var node : due) {
            certificates.certifyNode(authority.orElseThrow(), plan.hostsOf(node), plan.marks(), request.validity());
        }
        for (var token : newTokens) {
            output.secret(token, random(TOKEN_BYTES) + "\n");
        }
        // A new authority comes last, because no node trusts its certificates before the next run.
        if (request.addsAuthority()) {
            authorityChange.begin(authorityName(plan), plan.nodeNames());
        } else if (request.partner().isPresent()) {
            authorityChange.share(request.partner().get().certificates);
        } else if (drops) {
            authorityChange.end();
        }
    }

    private boolean isDropDue(ClusterPlan before, ClusterPlan plan) throws IOException, CommandFailed {
        var staying = before.nodeNames().stream()
                .filter(name -> plan.node(name).isPresent() && certificates.hasKey(name))
                .toList();
        return switch (authorityChange.next(staying)) {
            case NONE -> false;
            case DROP -> true;
            case RENEW ->
                throw new CommandFailed("nodes still have certificates from the old authority: first run"
                        + " weirlog cluster init --renew, and install all bundles");
        };
    }

    /// Each authority of a cluster has its own name, so that messages tell them apart.
    private static String authorityName(ClusterPlan plan) {
        return "Weirlog " + plan.id().substring(0, Math.min(plan.id().length(), AUTHORITY_ID_CHARS_MAX)) + " "
                + random(4);
    }

    /// Another authority would cut each node that gets its bundle off from the others.
    private void checkCertificates(Optional<ClusterPlan> before, ClusterPlan plan, boolean needsKey)
            throws IOException, CommandFailed {
        var authority = CertificateFolder.AUTHORITY;
        if (before.isPresent() && needsKey && !certificates.hasKey(authority)) {
            throw new CommandFailed(certificates.key(authority)
                    + " is missing: restore it from your backup, or run weirlog cluster init --new-authority alone");
        }
        if (before.isPresent() && !Files.exists(certificates.certificate(authority))) {
            throw new CommandFailed(certificates.certificate(authority) + " is missing: restore it from your backup");
        }
        certificates.checkComplete(authority);
        for (var node : plan.nodes()) {
            certificates.checkComplete(node.name());
            if (before.flatMap(old -> old.node(node.name())).isPresent() && certificates.hasKey(node.name())) {
                certificates.checkTrusted(node.name());
            }
        }
    }

    Authorities authorities() throws IOException, CommandFailed {
        return certificates.read(CertificateFolder.AUTHORITY);
    }

    AuthorityChange.Next nextStep(ClusterPlan plan) throws IOException, CommandFailed {
        return authorityChange.next(plan.nodeNames());
    }

    /// A removed machine still has its key, so a later node with the same name needs another.
    private void deleteRemoved(Optional<ClusterPlan> before, ClusterPlan plan) throws IOException {
        for (var node : before.map(ClusterPlan::nodes).orElse(List.of())) {
            if (plan.nodes().stream().noneMatch(kept -> kept.id() == node.id())) {
                Files.deleteIfExists(certificates.key(node.name()));
                Files.deleteIfExists(certificates.certificate(node.name()));
                Files.deleteIfExists(bundle(node));
            }
        }
    }

    private Map<String, Path> secretsOf(ClusterPlan.Node node) {
        return Map.of(
                SecurityKeys.TLS_CA.name(), certificates.certificate(CertificateFolder.AUTHORITY),
                SecurityKeys.TLS_CERTIFICATE.name(), certificates.certificate(node.name()),
                SecurityKeys.TLS_KEY.name(), certificates.key(node.name()),
                SecurityKeys.AUTH_ADMIN_TOKEN_FILE.name(), adminToken,
                SecurityKeys.AUTH_METRICS_TOKEN_FILE.name(), metricsToken);
    }

    private void writeBundle(ClusterPlan plan, ClusterPlan.Node node) throws IOException, CommandFailed {
        var secrets = new TreeMap<String, String>();
        for (var secret : secretsOf(node).entrySet()) {
            secrets.put(secret.getKey(), SetupJson.encode(Files.readAllBytes(secret.getValue())));
        }
        secrets.put(
                SecurityKeys.TLS_CA.name(), SetupJson.encode(authorities().pem().getBytes(UTF_8)));
        output.secret(bundle(node), SetupJson.write(Bundle.FORMAT, plan.bundleOf(node, secrets)));
    }

    private String environmentText(ClusterPlan plan, NodeConfig config) {
        return AdminEnvironment.text(
                plan.nodeNames().stream(), config, certificates.certificate(CertificateFolder.AUTHORITY), adminToken);
    }

    Path bundle(ClusterPlan.Node node) {
        return certificates.file(node.name(), ".bundle");
    }

    Path environment() {
        return path.resolve(AdminEnvironment.NAME);
    }

    private static String random(int bytes) {
        var drawn = new byte[bytes];
        RANDOM.nextBytes(drawn);
        return HexFormat.of().formatHex(drawn);
    }
}
