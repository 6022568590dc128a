package io.weirlog.cli.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weirlog.cli.Console;
import io.weirlog.server.tls.DevelopmentCa;
import io.weirlog.tls.TlsFiles;
import io.weirlog.tls.TlsKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which certificates the nodes of a folder accept as each other's.
class AuthorityChangeTest extends SetupBase {
    AuthorityChangeTest(@TempDir Path root) {
        super(root);
    }

    private static X509Certificate[] chain(Bundle bundle) throws Exception {
        var content = SetupJson.decode(bundle.files().getOrDefault("tls.certificate", ""));
        return Authorities.parse(Path.of("bundle"), content).certificates().toArray(X509Certificate[]::new);
    }

    private static boolean trusts(Path authorities, Bundle other) throws Exception {
        try {
            TlsKeys.open(TlsFiles.trusting(authorities)).trustManager().checkClientTrusted(chain(other), "EC");
            return true;
        } catch (CertificateException _) {
            return false;
        }
    }

    private boolean accepts(Bundle node, Bundle other) throws Exception {
        var file = Files.write(
                root.resolve("trusted"), SetupJson.decode(node.files().getOrDefault("tls.ca", "")));
        var certificate = chain(other)[0];
        return trusts(file, other)
                && node.config().network().tls().orElseThrow().nodeIdentity().stream()
                        .anyMatch(mark -> mark.matches(certificate));
    }

    /// Runs a step, after which a node with its new bundle and one without must still accept each other.
    private void step(String arguments) throws Exception {
        var waiting = bundle("n2");
        succeeds(init(arguments));
        assertTrue(accepts(bundle("n1"), waiting) && accepts(waiting, bundle("n1")), arguments);
    }

    @Test
    void threeStepsShutARemovedNodeOutAlsoIfEachIsTypedTwice() throws Exception {
        succeeds(init("n1=a n2=b n3=c"));
        var removed = bundle("n3");
        var ofClients = DevelopmentCa.create("clients", CertificateFolder.validFor(1));
        var trusted = cluster.resolve("ca.crt");
        Files.writeString(trusted, Files.readString(trusted) + ofClients.certificatePem());
        var first = bundle("n2");
        succeeds(init("--remove n3"));
        for (int i = 0; i < 2; i++) {
            Files.delete(cluster.resolve("admin-token"));
            step("--new-authority");
        }
        assertTrue(accepts(first, bundle("n1")));
        assertEquals(3, Authorities.read(trusted).certificates().size());
        refuses("first run weirlog cluster init --renew", () -> init("--drop-old-authority"));
        step("--renew");
        step("--renew");
        var trusting = bundle("n1");
        assertTrue(accepts(trusting, removed));
        step("--drop-old-authority");
        var done = contents(cluster);
        step("--drop-old-authority");

        assertEquals(done, contents(cluster));
        assertFalse(accepts(bundle("n1"), removed));
        assertNotEquals(chain(trusting)[0], chain(bundle("n1"))[0], "the former bundle is outdated");
        assertEquals(
                ofClients.certificate(),
                Authorities.read(trusted).certificates().getLast());
    }

    @Test
    void aLostKeyOfTheAuthorityIsReplaced() throws Exception {
        succeeds(init("n1=a n2=b"));
        Files.delete(cluster.resolve("ca.key"));
        refuses("--new-authority alone", () -> init("n3=c --new-authority"));
        for (var arguments : List.of("--new-authority", "--renew", "--drop-old-authority")) {
            step(arguments);
        }
    }

    @Test
    void theRunAfterAnInterruptedOneCompletesTheNewAuthority() throws Exception {
        succeeds(init("n1=a n2=b"));
        var next = DevelopmentCa.create("next", CertificateFolder.validFor(400));
        var trusted = cluster.resolve("ca.crt");
        Files.writeString(cluster.resolve("ca.pending"), next.keyPem() + next.certificatePem());
        Files.writeString(trusted, next.certificatePem() + Files.readString(trusted));
        for (var arguments : List.of("--new-authority", "--renew", "--drop-old-authority")) {
            step(arguments);
        }
        assertEquals(next.certificatePem(), Files.readString(trusted));
    }

    /// Runs OpenSSL in the test's directory, and returns whether it has succeeded.
    private boolean openssl(String arguments) throws Exception {
        var process = new ProcessBuilder("sh", "-c", "openssl " + arguments)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        return process.waitFor(1, TimeUnit.MINUTES) && process.exitValue() == 0;
    }

    @Test
    void aClientThatTrustsOnlyTheRootAcceptsANodeOfAnIssuingAuthority() throws Exception {
        assumeTrue(openssl("req -help 2>&1 | grep -q -- -CAkey"), "OpenSSL 3 is missing");
        Files.createDirectories(cluster);
        var request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 400"
                + " -addext keyUsage=keyCertSign -subj /CN=%s -keyout %s.key -out %2$s.crt";
        assertTrue(openssl(request.formatted("root", "root")));
        assertTrue(openssl(request.formatted("issuing", "orders/ca") + " -CA root.crt -CAkey root.key"));

        assertTrue(succeeds(init("n1=a n2=b")).err().contains("give them the root's certificate"));
        assertTrue(trusts(root.resolve("root.crt"), bundle("n1")));
        step("--renew");
        assertTrue(openssl("verify -CAfile root.crt -untrusted orders/n1.crt orders/n1.crt"));
    }

    @Test
    void aCertificateThatItsAuthorityMayNotIssueIsRefused() throws Exception {
        assumeTrue(openssl("req -help 2>&1 | grep -q -- -CAkey"), "OpenSSL 3 is missing");
        Files.createDirectories(cluster);
        assertTrue(openssl("req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 400 -subj /CN=corp"
                + " -addext 'nameConstraints=critical,permitted;DNS:corp.example,permitted;DNS:localhost'"
                + " -keyout orders/ca.key"
                + " -out orders/ca.crt"));

        var refused = init("n1.other.example=a");
        assertTrue(refused.code() == 1 && refused.err().contains("name constraints"), refused::toString);
        assertTrue(Files.notExists(cluster.resolve("n1.other.example.key")));

        succeeds(init("n1.corp.example=a"));
        assertTrue(openssl("verify -CAfile orders/ca.crt orders/n1.corp.example.crt"));
    }

    @Test
    void clustersThatShareAnAuthorityRefuseEachOthersNodes() throws Exception {
        succeeds(init("n1=a"));
        var other = bundle("n1");
        var east = Files.move(cluster, root.resolve("east"));
        assertFalse(succeeds(init("n1=a --authority-of " + east)).out().contains("authority is"));
        assertTrue(trusts(cluster.resolve("ca.crt"), other) && trusts(east.resolve("ca.crt"), bundle("n1")));
        assertFalse(accepts(bundle("n1"), other));
    }

    @Test
    void aRunningClusterMovesToTheAuthorityOfAnotherAndFollowsItsChange() throws Exception {
        var east = root.resolve("east");
        var initEast = "cluster init --out " + east + " ";
        succeeds(Console.run((initEast + "e1=a").split(" ")));
        succeeds(init("n1=a n2=b"));
        refuses("holds no cluster", () -> init("--authority-of " + root));
        refuses("holds this cluster", () -> init("--authority-of " + cluster));
        refuses("is a later step", () -> init("--drop-old-authority --authority-of " + east));
        refuses("tls.node.identity", () -> init("-c tls.node.identity= --authority-of " + east));

        for (var change : List.of("e1=a", "--new-authority")) {
            succeeds(Console.run((initEast + change).split(" ")));
            var former = bundle("n1");
            step("--authority-of " + east);
            step("--authority-of " + east);
            step("--renew");
            step("--drop-old-authority");
            assertTrue(trusts(east.resolve("ca.crt"), bundle("n1")));
            assertFalse(accepts(bundle("n1"), former));
            assertEquals(
                    List.of(Authorities.read(east.resolve("ca.crt")).first()),
                    Authorities.read(cluster.resolve("ca.crt")).certificates());
        }
    }

    /// Such a folder has no key for the mark, and its certificates have only the general one.
    @Test
    void aFolderWithoutItsOwnMarkDemandsNoneUntilItIsTold() throws Exception {
        succeeds(init("n1=a n2=b -c tls.node.identity= -c tls.reload.interval="));
        var folder = new CertificateFolder(cluster, new FileOutput(Optional.empty(), _ -> {}));
        for (var node : List.of("n1", "n2")) {
            folder.issueNode(folder.authority(""), List.of(node), CertificateFolder.validFor(1));
        }
        succeeds(init("n1=a"));
        step("n3=c");
        step("--renew");
        assertFalse(bundle("n3").settings().containsKey("tls.node.identity"));
        step("-c tls.node.identity=uri:urn:weirlog:node:" + plan().id());
    }
}
