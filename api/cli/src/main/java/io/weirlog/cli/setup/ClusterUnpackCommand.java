package io.weirlog.cli.setup;

import io.weirlog.cli.support.BaseCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.tls.Pem;
import io.weirlog.tls.TlsFileException;
import io.weirlog.tls.TlsMaterial;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "unpack",
        description = {
            "Write a node's weirlog.yaml, certificates and tokens from its bundle.",
            "A bundle of another node or cluster is refused before anything is written. The tarball's"
                    + " install script runs this command for you. If the node runs in a container, run the"
                    + " command yourself."
        })
public final class ClusterUnpackCommand extends BaseCommand {
    @Parameters(paramLabel = "BUNDLE", description = "A bundle that cluster init has written, or - for standard input.")
    private String source = "";

    @Option(names = "--to", paramLabel = "DIR", description = "The directory for the files; default the current one.")
    private Path path = Path.of(".");

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            defaultValue = "${env:WEIRLOG_DATA_DIR}",
            description = "The data directory, unless the bundle names one. The default is WEIRLOG_DATA_DIR, or else"
                    + " the directory 'data' beside the unpacked files.")
    private Optional<Path> dataDir = Optional.empty();

    @Option(
            names = "--owner",
            paramLabel = "USER",
            description = "The system user who runs the node. This user"
                    + " becomes the owner of the secret files. By default they keep their owner.")
    private Optional<String> owner = Optional.empty();

    @Option(
            names = "--any-host",
            description =
                    "Accept the node's first bundle even if the node's host name does not resolve to an address of"
                            + " this machine. That can happen behind NAT.")
    private boolean anyHost;

    @Option(
            names = "--dry-run",
            description = "Only check the bundle. Prints nothing if the bundle would be" + " accepted.")
    private boolean dryRun;

    @Override
    public Integer call() throws IOException, CommandFailed {
        var bundle = read();
        var folder = new NodeFolder(path, dataDir.orElseGet(() -> path.resolve("data")), bundle);
        var certificate = certificate(bundle);
        checkKey(bundle, certificate);
        checkMark(bundle, certificate);
        if (!folder.checkOwner() && !anyHost) {
            checkHost(bundle.config().network().advertisedHost().orElseThrow(this::incomplete));
        }
        checkNotOlder(certificate, folder.file(SecurityKeys.TLS_CERTIFICATE.name()));
        if (!dryRun) {
            if (missesStep(bundle, folder)) {
                streams()
                        .report("this node has missed a bundle while the authority was replaced. If other nodes have"
                                + " missed it too, they and this one refuse each other: install all bundles now");
            }
            folder.write(output(folder), streams());
            var expiry = certificate.getNotAfter().toInstant();
            streams().out().println("unpacked " + folder.node() + "; its certificate expires at " + expiry);
            if (owner.isEmpty() && folder.hasSecretOf("root")) {
                streams()
                        .report("only root can read the secrets: if the node runs as another user, it cannot start or"
                                + " renew its certificate until you repeat this command with --owner USER");
            }
        }
        return ExitCode.OK;
    }

    private Bundle read() throws IOException, CommandFailed {
        if (source.equals("-")) {
            return SetupJson.read(streams().in(), "the bundle", Bundle.FORMAT, Bundle.class);
        }
        try (var input = Files.newInputStream(Path.of(source))) {
            return SetupJson.read(input, source, Bundle.FORMAT, Bundle.class);
        }
    }

    private CommandFailed incomplete() {
        return new CommandFailed("the bundle lacks its node's name, certificate or key");
    }

    /// An old bundle must not replace a valid certificate by one with which the node cannot start.
    private X509Certificate certificate(Bundle bundle) throws CommandFailed {
        var key = SecurityKeys.TLS_CERTIFICATE.name();
        var content = Optional.ofNullable(bundle.files().get(key)).orElseThrow(this::incomplete);
        try {
            var certificate =
                    Pem.certificates(Path.of(key), SetupJson.decode(content)).getFirst();
            var expiry = certificate.getNotAfter().toInstant();
            if (expiry.isBefore(Instant.now())) {
                throw new CommandFailed(
                        "the bundle's certificate expired at " + expiry + ": run weirlog cluster init --renew");
            }
            return certificate;
        } catch (TlsFileException e) {
            throw new CommandFailed("the bundle's " + e.getMessage(), e);
        }
    }

    /// A running node would keep its former pair, and fail only at its next start.
    private void checkKey(Bundle bundle, X509Certificate certificate) throws CommandFailed {
        var key = SecurityKeys.TLS_KEY.name();
        var content = Optional.ofNullable(bundle.files().get(key)).orElseThrow(this::incomplete);
        try {
            TlsMaterial.checkPair(
                    Path.of(SecurityKeys.TLS_CERTIFICATE.name()),
                    certificate.getPublicKey(),
                    Path.of(key),
                    Pem.privateKey(Path.of(key), SetupJson.decode(content)));
        } catch (TlsFileException e) {
            throw new CommandFailed(
                    "the bundle's key does not fit its certificate: restore the node's .key file in the cluster's"
                            + " folder, or remove it to get a new key, and run weirlog cluster init again",
                    e);
        }
    }

    /// An older `cluster init` issues certificates without the mark that a newer folder demands.
    private static void checkMark(Bundle bundle, X509Certificate certificate) throws CommandFailed {
        var tls = bundle.config().network().tls();
        if (tls.isPresent() && tls.get().nodeIdentity().stream().noneMatch(mark -> mark.matches(certificate))) {
            throw new CommandFailed(
                    "the bundle's certificate has none of the marks in tls.node.identity, so the other"
                            + " nodes would refuse it: run weirlog cluster init --renew with this version, or correct that key");
        }
    }

    /// An older bundle would undo a renewal, and could make a replaced token valid again.
    private static void checkNotOlder(X509Certificate certificate, Path installed) throws IOException, CommandFailed {
        try {
            var current =
                    Pem.certificates(installed, Files.readAllBytes(installed)).getFirst();
            if (current.getNotBefore()
                    .toInstant()
                    .isAfter(certificate.getNotBefore().toInstant())) {
                throw new CommandFailed("the bundle is older than " + installed
                        + ": take the latest bundle, or run weirlog cluster init --renew");
            }
        } catch (NoSuchFileException | TlsFileException _) {
            // Any bundle may replace a missing or damaged certificate.
        }
    }

    /// After each step of an [AuthorityChange], a node's former and new files accept each other. A refusal would not
    /// help, because only the latest bundles can reunite the nodes.
    private static boolean missesStep(Bundle bundle, NodeFolder folder) throws IOException {
        var trust = SecurityKeys.TLS_CA.name();
        var chain = SecurityKeys.TLS_CERTIFICATE.name();
        try {
            return Authorities.read(folder.file(trust)).refuses(bundle.certificates(chain))
                    || bundle.certificates(trust).refuses(Authorities.read(folder.file(chain)));
        } catch (CommandFailed _) {
            return false; // Any bundle may replace a damaged file.
        }
    }

    /// A new machine has no files that show which node it is, so its addresses decide.
    private static void checkHost(String host) throws IOException, CommandFailed {
        var remedy = ", or use --any-host";
        try {
            for (var address : InetAddress.getAllByName(host)) {
                if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
                    return;
                }
            }
        } catch (UnknownHostException e) {
            throw new CommandFailed(
                    "the bundle is for " + host + ", which does not resolve here: add the name to DNS" + remedy, e);
        }
        throw new CommandFailed(
                "the bundle is for " + host + ", which is another machine: take this machine's bundle" + remedy);
    }

    private FileOutput output(NodeFolder folder) throws IOException, CommandFailed {
        var output = FileOutput.reportingTo(streams().out());
        if (owner.isEmpty()) {
            return output.ownedLike(folder.file(SecurityKeys.TLS_KEY.name()));
        }
        try {
            return output.ownedBy(
                    FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName(owner.get()));
        } catch (UserPrincipalNotFoundException e) {
            throw new CommandFailed("there is no user " + owner.get(), e);
        }
    }
}
