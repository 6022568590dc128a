package io.weirlog.cli.setup;

import io.weirlog.cli.support.CommandFailed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/// Replaces a folder's authority under a running cluster. All nodes get their bundles between two steps, so each node
/// always trusts the certificates of the others.
///
/// ```
/// step                    ca.crt       ca.former   signer of the nodes
/// --new-authority         new, old     old         old        (or --authority-of)
/// --renew                 new, old     old         new
/// --drop-old-authority    new                      new
/// ```
///
/// `ca.crt` may also hold the authorities of clients, which no step touches.
final class AuthorityChange {
    /// The step that a folder needs next.
    enum Next {
        NONE,
        RENEW,
        DROP
    }

    private final CertificateFolder folder;
    private final Path trusted;
    private final Path former;
    /// Holds a new key and its certificate until both are in their own files, which cannot change together.
    private final Path pending;

    AuthorityChange(CertificateFolder folder) {
        this.folder = folder;
        this.trusted = folder.certificate(CertificateFolder.AUTHORITY);
        this.former = folder.file(CertificateFolder.AUTHORITY, ".former");
        this.pending = folder.file(CertificateFolder.AUTHORITY, ".pending");
    }

    /// Creates a new authority, unless an earlier run has created one that no node has a certificate from yet.
    void begin(String name, List<String> nodes) throws IOException, CommandFailed {
        if (isUnderWay()
                && folder.hasKey(CertificateFolder.AUTHORITY)
                && signedByFirst(nodes).isEmpty()) {
            return;
        }
        var made = CertificateFolder.newAuthority(name);
        folder.output().secret(pending, made.keyPem() + made.certificatePem());
        completePending();
    }

    /// Takes another cluster's authority as the new one, and also trusts the authorities of that cluster's clients.
    void share(CertificateFolder other) throws IOException, CommandFailed {
        var key = other.authority("").keyPem();
        var all = other.read(CertificateFolder.AUTHORITY);
        var theirs = all.signing()
                .with(all.without(Authorities.read(new AuthorityChange(other).former)
                                .certificates())
                        .certificates());
        var own = Authorities.read(trusted);
        if (own.certificates().isEmpty() || own.first().equals(theirs.first())) {
            folder.output().secret(folder.key(CertificateFolder.AUTHORITY), key);
        } else {
            folder.output().secret(pending, key + theirs.signing().pem());
            completePending();
        }
        folder.output()
                .plain(
                        trusted,
                        Authorities.read(trusted).with(theirs.certificates()).pem());
    }

    /// Completes a [#begin] or a [#share] that was interrupted.
    void completePending() throws IOException, CommandFailed {
        if (!Files.exists(pending)) {
            return;
        }
        var made = Authorities.read(pending);
        var old = Authorities.read(trusted).without(made.certificates());
        addFormer(old.signing().certificates());
        folder.output().plain(trusted, made.with(old.certificates()).pem());
        var key = Files.readString(pending, StandardCharsets.US_ASCII).replace(made.pem(), "");
        folder.output().secret(folder.key(CertificateFolder.AUTHORITY), key);
        Files.delete(pending);
    }

    /// Adds what the nodes of a running cluster trust. Their signers are former ones, unless the folder has the key.
    void adopt(Authorities ofNodes, List<String> nodes) throws IOException, CommandFailed {
        var all = Authorities.read(trusted).with(ofNodes.certificates());
        var signers = new ArrayList<X509Certificate>();
        for (var node : nodes) {
            signers.addAll(all.above(folder.read(node).first()));
        }
        addFormer(new Authorities(signers).without(all.signing().certificates()).certificates());
        folder.output().plain(trusted, all.pem());
    }

    private void addFormer(List<X509Certificate> more) throws IOException, CommandFailed {
        if (!more.isEmpty()) {
            folder.output().plain(former, Authorities.read(former).with(more).pem());
        }
    }

    boolean isUnderWay() {
        return Files.exists(former);
    }

    Next next(List<String> nodes) throws IOException, CommandFailed {
        if (!isUnderWay()) {
            return Next.NONE;
        }
        return signedByFirst(nodes).equals(nodes) ? Next.DROP : Next.RENEW;
    }

    /// Removes the former authorities from `ca.crt`.
    void end() throws IOException, CommandFailed {
        var all = Authorities.read(trusted);
        var old = Authorities.read(former).without(all.signing().certificates());
        folder.output().plain(trusted, all.without(old.certificates()).pem());
        Files.delete(former);
    }

    private List<String> signedByFirst(List<String> nodes) throws IOException, CommandFailed {
        var authority = Authorities.read(trusted).first();
        var signed = new ArrayList<String>();
        for (var node : nodes) {
            if (Authorities.hasSigned(authority, folder.read(node).first())) {
                signed.add(node);
            }
        }
        return signed;
    }
}
