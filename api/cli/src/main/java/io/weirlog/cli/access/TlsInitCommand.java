package io.weirlog.cli.access;

import io.weirlog.cli.support.BaseCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.server.tls.DevelopmentCa;
import io.weirlog.tls.TlsFileException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "init",
        description = {
            "Create a certificate authority (CA) and certificates for nodes and clients, as PEM files.",
            "An existing CA in the directory is reused. Its key is stored unencrypted: keep the directory private,"
                    + " and use another CA in production."
        })
final class TlsInitCommand extends BaseCommand {
    /// Matches a host name, an IP address or a client's name. The name is also used as a file name.
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9:*][A-Za-z0-9:._-]{0,252}");

    private static final List<String> OWN_MACHINE = List.of("localhost", "127.0.0.1", "::1");
    private static final Duration AUTHORITY_VALID = Duration.ofDays(3650);
    private static final int DAYS_MAX = 3650;

    @Parameters(
            arity = "0..1",
            paramLabel = "FOLDER",
            defaultValue = "tls",
            description = "The output directory; default tls.")
    private Path folder = Path.of("tls");

    @Option(
            names = "--node",
            paramLabel = "HOST,...",
            description = {
                "All host names and addresses of one node. Its files are named after the first.",
                "localhost, 127.0.0.1 and ::1 are added. May be repeated; default localhost."
            })
    private List<String> nodes = List.of("localhost");

    private static final String USUAL_CLIENT = "client";

    @Option(names = "--client", paramLabel = "NAME", description = "A client. May be repeated; default client.")
    private List<String> clients = List.of();

    @Option(names = "--days", defaultValue = "365", description = "How long the certificates are valid; default 365.")
    private int days = 365;

    @Option(names = "--renew", description = "Replace existing certificates.")
    private boolean renew;

    @Override
    public Integer call() throws IOException, CommandFailed {
        if (days < 1 || days > DAYS_MAX) {
            throw usageError("--days must be from 1 to " + DAYS_MAX + ", not " + days);
        }
        if (clients.isEmpty() && (renew || !Files.exists(certificate(USUAL_CLIENT)))) {
            clients = List.of(USUAL_CLIENT);
        }
        var hosts = nodes.stream().map(this::names).toList();
        clients.forEach(this::names);
        if (!renew) {
            refuseToReplace(hosts);
        }
        Files.createDirectories(folder);
        var authority = authority();
        var validity = new DevelopmentCa.Validity(Instant.now(), Duration.ofDays(days));
        for (var names : hosts) {
            Set<String> all = new LinkedHashSet<>(names);
            all.addAll(OWN_MACHINE);
            write(names.getFirst(), authority.node(names.getFirst(), List.copyOf(all), validity));
        }
        for (var client : clients) {
            write(client, authority.client(client, validity));
        }
        explain(hosts.getFirst().getFirst());
        return ExitCode.OK;
    }

    private List<String> names(String text) {
        var names = Arrays.stream(text.split(",", -1)).map(String::strip).toList();
        for (var name : names) {
            if (!NAME.matcher(name).matches() || name.equals("ca")) {
                throw usageError("'" + name + "' is not a valid host or client name");
            }
        }
        return names;
    }

    private void refuseToReplace(List<List<String>> hosts) throws CommandFailed {
        Set<String> names = new LinkedHashSet<>(clients);
        hosts.forEach(all -> names.add(all.getFirst()));
        for (var name : names) {
            if (Files.exists(certificate(name))) {
                throw new CommandFailed(certificate(name) + " already exists: use --renew to replace it");
            }
        }
    }

    private DevelopmentCa authority() throws IOException, CommandFailed {
        var certificate = certificate("ca");
        if (!Files.exists(certificate)) {
            var made = DevelopmentCa.create(
                    "Weirlog development CA", new DevelopmentCa.Validity(Instant.now(), AUTHORITY_VALID));
            write(key("ca"), made.keyPem(), true);
            write(certificate, made.certificatePem(), false);
            return made;
        }
        try {
            return DevelopmentCa.load(certificate, key("ca"));
        } catch (TlsFileException e) {
            throw new CommandFailed(String.valueOf(e.getMessage()), e);
        }
    }

    private Path certificate(String name) {
        return folder.resolve(name.replace(':', '_').replace('*', '_') + ".crt");
    }

    private Path key(String name) {
        return folder.resolve(name.replace(':', '_').replace('*', '_') + ".key");
    }

    private void write(String name, DevelopmentCa.Issued issued) throws IOException {
        write(key(name), issued.keyPem(), true);
        write(certificate(name), issued.certificatePem(), false);
    }

    /// Replaces the file atomically, so that a node that reloads it never reads a partial file.
    private void write(Path file, String text, boolean secret) throws IOException {
        var temporary = file.resolveSibling(file.getFileName() + ".tmp");
        Files.deleteIfExists(temporary);
        if (secret && FileSystems.getDefault().supportedFileAttributeViews().contains("posix")) {
            Files.createFile(
                    temporary, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        } else {
            Files.createFile(temporary);
        }
        Files.writeString(temporary, text, StandardCharsets.US_ASCII);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        streams().out().println("wrote " + file);
    }

    private void explain(String node) {
        var out = streams().out();
        out.println();
        out.println("In a node's weirlog.yaml:");
        out.println("  tls.mode: on");
        out.println("  tls.ca: " + certificate("ca"));
        out.println("  tls.certificate: " + certificate(node));
        out.println("  tls.key: " + key(node));
        out.println("For commands:");
        out.println("  export WEIRLOG_TLS_CA=" + certificate("ca"));
        if (!clients.isEmpty()) {
            out.println("  export WEIRLOG_TLS_CERTIFICATE=" + certificate(clients.getFirst()));
            out.println("  export WEIRLOG_TLS_KEY=" + key(clients.getFirst()));
        }
    }
}
