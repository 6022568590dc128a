package io.weirlog.cli.setup;

import com.google.common.collect.Maps;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.common.DirectoryLock;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.tls.DevelopmentCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The administrator's folder. No run replaces a token, or the key of a node that stays. The run after an interrupted
/// one completes the folder, or names the key that was left without a certificate.
///
/// ```
/// cluster.json                 the plan
/// ca.crt, ca.key               the authority
/// NAME.crt, NAME.key           a node's certificate and key
/// admin-token, metrics-token
/// NAME.bundle, admin.env       follow from the files above
/// ```
final class ClusterFolder {
    private static final int TOKEN_BYTES = 32;
    private static final int ID_BYTES = 6;
    private static final int ID_NAME_CHARS_MAX = 40;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Path path;
    private final FileOutput output;
    private final CertificateFolder certificates;
    private final Path planFile;
    private final Path adminToken;
    private final Path metricsToken;

    ClusterFolder(Path path, FileOutput output) {
        this.path = path;
        this.output = output;
        this.certificates = new CertificateFolder(path, output);
        this.planFile = path.resolve("cluster.json");
        this.adminToken = path.resolve("admin-token");
        this.metricsToken = path.resolve("metrics-token");
    }

    Optional<ClusterPlan> plan() throws IOException, CommandFailed {
        if (!Files.exists(planFile)) {
            return Optional.empty();
        }
        try (var input = Files.newInputStream(planFile)) {
            return Optional.of(SetupJson.read(input, planFile.toString(), ClusterPlan.FORMAT, ClusterPlan.class));
        }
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
    /// @param renew whether unchanged nodes get new certificates too
    /// @return the time at which the authority expires
    Instant write(Optional<ClusterPlan> before, ClusterPlan plan, DevelopmentCa.Validity validity, boolean renew)
            throws IOException, CommandFailed {
        var configs = plan.nodes().stream()
                .map(node -> plan.bundleOf(node, Maps.transformValues(secretsOf(node), _ -> ""))
                        .config())
                .toList();
        FileOutput.createPrivateDirectory(path);
        try (var lock = new DirectoryLock(path.resolve(".lock"))) {
            if (!lock.tryAcquire() || !plan().equals(before)) {
                throw new CommandFailed("another command changes " + path + ": repeat this one");
            }
            checkCertificates(before, plan);
            var authority = certificates.authority("Weirlog " + plan.id());
            deleteRemoved(before, plan);
            // A node recognises an outdated bundle by its certificate, so a new token comes with new certificates.
            var newTokens =
                    Stream.of(adminToken, metricsToken).filter(Files::notExists).toList();
            for (var node : plan.nodes()) {
                var hosts = plan.hostsOf(node);
                var former = before.flatMap(old -> old.node(node.name()).map(old::hostsOf));
                if (!certificates.hasKey(node.name())) {
                    certificates.issueNode(authority, hosts, validity);
                } else if (renew || !newTokens.isEmpty() || !former.equals(Optional.of(hosts))) {
                    certificates.renewNode(authority, hosts, validity);
                }
            }
            for (var token : newTokens) {
                output.secret(token, random(TOKEN_BYTES) + "\n");
            }
            // The plan precedes the bundles, so that it knows each id that a bundle has.
            output.secret(planFile, SetupJson.write(ClusterPlan.FORMAT, plan));
            for (var node : plan.nodes()) {
                writeBundle(plan, node);
            }
            output.secret(environment(), environmentText(plan, configs.getFirst()));
            return authority.certificate().getNotAfter().toInstant();
        }
    }

    /// Another authority would cut each node that gets its bundle off from the others.
    private void checkCertificates(Optional<ClusterPlan> before, ClusterPlan plan) throws IOException, CommandFailed {
        var authority = CertificateFolder.AUTHORITY;
        for (var file : List.of(certificates.key(authority), certificates.certificate(authority))) {
            if (before.isPresent() && !Files.exists(file)) {
                throw new CommandFailed(file + " is missing: restore it from your backup");
            }
        }
        certificates.checkComplete(authority);
        for (var node : plan.nodes()) {
            certificates.checkComplete(node.name());
            if (before.flatMap(old -> old.node(node.name())).isPresent() && certificates.hasKey(node.name())) {
                certificates.checkTrusted(node.name());
            }
        }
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

    private void writeBundle(ClusterPlan plan, ClusterPlan.Node node) throws IOException {
        var secrets = new TreeMap<String, String>();
        for (var secret : secretsOf(node).entrySet()) {
            secrets.put(secret.getKey(), SetupJson.encode(Files.readAllBytes(secret.getValue())));
        }
        secrets.put(SecurityKeys.TLS_CA.name(), SetupJson.encode(certificates.authorities()));
        output.secret(bundle(node), SetupJson.write(Bundle.FORMAT, plan.bundleOf(node, secrets)));
    }

    private String environmentText(ClusterPlan plan, NodeConfig config) {
        return AdminEnvironment.text(
                plan.nodes().stream().map(ClusterPlan.Node::name),
                config,
                certificates.certificate(CertificateFolder.AUTHORITY),
                adminToken);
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
