package io.weirlog.deploy.compatibility;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Command;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/// Today's commands continue with the folder that a release's `cluster init` wrote, with its bundles, and with the
/// files that its `cluster unpack` wrote for the first node. The certificates last ten years, the longest time.
///
/// `-Dweirlog.released.data=anew` lets the latest release write them again.
@Tag("side-by-side")
@ParameterizedClass
@MethodSource("releases")
class KeptBundlesTest {
    private static final String ARCHIVE = "bundles.zip";
    private static final List<String> NODES = List.of("node-1", "node-2", "node-3");

    /// No test creates this directory.
    private static final String DATA_DIR = "/srv/kept-weirlog";

    private final Released release;

    @TempDir
    private Path folder;

    KeptBundlesTest(Released release) {
        this.release = release;
    }

    static Stream<Released> releases() {
        return Stream.of(Released.values()).dropWhile(release -> release != Released.V0_5_0);
    }

    @BeforeParameterizedClassInvocation
    static void record(Released release, @TempDir Path scratch) throws IOException, InterruptedException {
        if (release.isKeptAnew()) {
            write(release, scratch);
            Archives.pack(scratch, release.kept().resolve(ARCHIVE));
        }
    }

    @BeforeEach
    void layOut() throws IOException {
        Archives.unpack(release.kept().resolve(ARCHIVE), folder);
    }

    /// The release sees its folder at `/srv`, so that its files name no path of the writing machine.
    private static void write(Released release, Path scratch) throws IOException, InterruptedException {
        Files.writeString(scratch.resolve("bucket-keys"), "aws_access_key_id=kept\naws_secret_access_key=kept\n");
        for (var command : List.of(
                "cluster init node-1=a node-2,10.0.0.2=b node-3=c mistyped=c --name weirlog.example.org --kafka"
                        + " --schemas --archive s3://history/weirlog -c archive.s3.region=eu-west-1"
                        + " --file archive.s3.credentials.file=bucket-keys --days 3650",
                "cluster init --remove mistyped",
                "cluster unpack cluster/node-1.bundle --to node-1 --any-host --data-dir " + DATA_DIR)) {
            var script = "mount --bind \"$0\" /srv && cd /srv && exec \"$@\"";
            var builder = Run.weirlogBuilder(command.split(" "));
            builder.command().addAll(0, release.prefix());
            builder.command().addAll(0, List.of("unshare", "--mount", "sh", "-c", script, scratch.toString()));
            try (var run = Run.of(builder)) {
                run.success();
            }
        }
    }

    @Test
    void itsBundleUnpacksToTheSameSettingsAndSecrets() throws IOException {
        unpack("node-1", "fresh");
        var settings = settings("fresh");
        assertTrue(settings.containsAll(settings("node-1")), settings::toString);
        var secrets = files("node-1/secrets");
        assertTrue(secrets.size() > 5 && files("fresh/secrets").entrySet().containsAll(secrets.entrySet()));
    }

    @Test
    void aRenewalKeepsTheClusterAndReachesItsInstalledNode() throws Exception {
        var lasting = Set.of("ca.crt", "ca.key", "admin-token", "metrics-token", "node-1.key", "node-2.key");
        var before = files("cluster");
        var former = certificate("cluster/node-2.crt");
        var installed = settings("node-1");

        init("--renew");
        var after = files("cluster");
        lasting.forEach(name -> assertEquals(before.get(name), after.get(name), name));
        var renewed = certificate("cluster/node-2.crt");
        assertNotEquals(former, renewed);
        renewed.verify(certificate("cluster/ca.crt").getPublicKey());
        assertTrue(renewed.getSubjectAlternativeNames().containsAll(former.getSubjectAlternativeNames()));

        unpack("node-1", "node-1");
        assertEquals(certificate("cluster/node-1.crt"), certificate("node-1/secrets/tls.certificate"));
        assertTrue(settings("node-1").containsAll(installed), () -> installed + " became others");
        assertTrue(Files.notExists(folder.resolve("node-1/weirlog.yaml.new")), "the configuration was not edited");
    }

    @Test
    void aNewNodeJoinsItsClusterUnderAnIdThatWasNeverUsed() throws IOException {
        var before = files("cluster");
        init("node-4=a");
        var after = files("cluster");
        NODES.forEach(node -> assertEquals(before.get(node + ".key"), after.get(node + ".key"), node));

        unpack("node-4", "node-4");
        var added = settings("node-4");
        assertTrue(added.contains("node.id: 5"), added::toString);
        var shared = settings("node-1").stream()
                .filter(line -> line.matches("(cluster|controller|archive|kafka|schemas|tls|auth)\\..*"))
                .toList();
        assertTrue(shared.size() > 10 && added.containsAll(shared), () -> shared + " are not all in " + added);
        var secrets = files("node-1/secrets");
        secrets.keySet().removeAll(Set.of("tls.certificate", "tls.key"));
        assertTrue(files("node-4/secrets").entrySet().containsAll(secrets.entrySet()), secrets.keySet()::toString);
    }

    private void init(String argument) {
        Command.run("cluster", "init", "--out", path("cluster"), argument).success();
    }

    private void unpack(String node, String to) {
        var bundle = path("cluster/" + node + ".bundle");
        Command.run("cluster", "unpack", bundle, "--to", path(to), "--any-host", "--data-dir", DATA_DIR)
                .success();
    }

    /// Returns the lines of a node's configuration, without the node's folder in their paths.
    private List<String> settings(String node) throws IOException {
        return Files.readAllLines(folder.resolve(node).resolve("weirlog.yaml")).stream()
                .filter(line -> !line.startsWith("#"))
                .filter(line -> !line.startsWith("cluster.defaults:")) // New bundles lack this retired key.
                .map(line -> line.replaceFirst(": .*/(secrets/[^\"]*)\"?$", ": $1"))
                .toList();
    }

    private Map<String, String> files(String directory) throws IOException {
        var contents = new TreeMap<String, String>();
        try (var files = Files.list(folder.resolve(directory))) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file.getFileName().toString(), Files.readString(file, ISO_8859_1));
            }
        }
        return contents;
    }

    private X509Certificate certificate(String file) throws Exception {
        try (var input = Files.newInputStream(folder.resolve(file))) {
            return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(input);
        }
    }

    private String path(String name) {
        return folder.resolve(name).toString();
    }
}
