package io.weirlog.server.tls;

import io.weirlog.server.config.IdentityPattern;
import io.weirlog.tls.Pem;
import io.weirlog.tls.TlsFileException;
import io.weirlog.tls.TlsFiles;
import io.weirlog.tls.TlsKeys;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/// A certificate authority for development and tests: it keeps its key in a file, and revokes nothing.
public final class DevelopmentCa {
    private static final Duration CLOCKS_DIFFER_MAX = Duration.ofMinutes(5);
    /// The bit of a key usage that allows signing certificates.
    private static final int KEY_CERT_SIGN = 5;

    private final X509Certificate certificate;
    private final PrivateKey key;

    private DevelopmentCa(X509Certificate certificate, PrivateKey key) {
        this.certificate = certificate;
        this.key = key;
    }

    public record Issued(X509Certificate certificate, PrivateKey key) {
        public String certificatePem() {
            return pem(certificate);
        }

        public String keyPem() {
            return Pem.privateKey(key.getEncoded());
        }
    }

    /// @param validFrom the start of the validity; certificates are backdated by a few minutes to allow for clock skew
    public record Validity(Instant validFrom, Duration length) {
        Instant begin() {
            return validFrom.minus(CLOCKS_DIFFER_MAX);
        }

        Instant end() {
            return validFrom.plus(length);
        }
    }

    public static DevelopmentCa create(String name, Validity validity) {
        var keys = newKeys();
        var subject = new X500Principal("CN=" + name);
        var request = new CertificateWriter.Request(
                subject,
                keys.getPublic(),
                validity.begin(),
                validity.end(),
                CertificateWriter.Use.AUTHORITY,
                List.of(),
                List.of());
        var certificate = CertificateWriter.sign(request, CertificateWriter.Issuer.selfSigned(subject, keys));
        return new DevelopmentCa(certificate, keys.getPrivate());
    }

    /// Reads an existing authority, which another tool may have created. It must be valid now.
    public static DevelopmentCa load(Path certificate, Path key) throws TlsFileException {
        var own = TlsKeys.open(TlsFiles.of(certificate, key, certificate))
                .current()
                .own()
                .orElseThrow();
        if (!maySign(own.certificate())) {
            throw new TlsFileException(certificate + " may not sign certificates: an authority needs the basic"
                    + " constraint CA:TRUE, and keyCertSign if it has a key usage");
        }
        if (!CertificateWriter.canSignWith(own.key())) {
            throw new TlsFileException(
                    key + " holds a key of the type " + own.key().getAlgorithm()
                            + ": only an authority with an elliptic curve (ECDSA) or RSA key can sign here");
        }
        return new DevelopmentCa(own.certificate(), own.key());
    }

    /// RFC 5280 section 6.1.4. Certificates before version 3 have no extensions, and clients accept them as roots.
    private static boolean maySign(X509Certificate certificate) {
        var usage = certificate.getKeyUsage();
        return certificate.getVersion() < 3
                || (certificate.getBasicConstraints() >= 0 && (usage == null || usage[KEY_CERT_SIGN]));
    }

    public X509Certificate certificate() {
        return certificate;
    }

    public String certificatePem() {
        return pem(certificate);
    }

    public String keyPem() {
        return Pem.privateKey(key.getEncoded());
    }

    /// Issues a certificate for a node, which is both a server and a client of other nodes.
    ///
    /// @param hosts names and addresses at which it is reached
    public Issued node(String name, List<String> hosts, Validity validity) {
        return node(name, hosts, validity, newKeys());
    }

    public Issued client(String name, Validity validity) {
        return issue(name, CertificateWriter.Use.CLIENT, List.of(), List.of(), validity, newKeys());
    }

    /// Signs a node's certificate for keys of any type.
    public Issued node(String name, List<String> hosts, Validity validity, KeyPair keys) {
        return node(name, hosts, List.of(IdentityPattern.NODE_URI), validity, keys);
    }

    /// @param marks the URIs by which other nodes recognise it
    public Issued node(String name, List<String> hosts, List<String> marks, Validity validity, KeyPair keys) {
        return issue(name, CertificateWriter.Use.NODE, hosts, marks, validity, keys);
    }

    private Issued issue(
            String name,
            CertificateWriter.Use use,
            List<String> hosts,
            List<String> uris,
            Validity validity,
            KeyPair keys) {
        var request = new CertificateWriter.Request(
                new X500Principal("CN=" + name), keys.getPublic(), validity.begin(), validity.end(), use, hosts, uris);
        return new Issued(
                CertificateWriter.sign(request, CertificateWriter.Issuer.of(certificate, key)), keys.getPrivate());
    }

    public static KeyPair newKeys() {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the Java runtime makes no keys on the curve P-256", e);
        }
    }

    public static String pem(X509Certificate certificate) {
        try {
            return Pem.certificate(certificate.getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a certificate that was read cannot be written", e);
        }
    }
}
