package io.weirlog.server.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.bc.BcX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// Makes X.509 certificates (RFC 5280) for [DevelopmentCa]. The JDK signs them, but has no API that writes them.
final class CertificateWriter {
    private static final int SERIAL_BITS = 126;
    private static final SecureRandom RANDOM = new SecureRandom();

    private CertificateWriter() {}

    enum Use {
        AUTHORITY,
        NODE,
        CLIENT
    }

    /// @param hosts DNS names and IP addresses
    record Request(
            X500Principal subject,
            PublicKey key,
            Instant begin,
            Instant end,
            Use use,
            List<String> hosts,
            List<String> uris) {}

    /// The authority that signs.
    ///
    /// @param keyId its subject key identifier. Verifiers refuse a certificate that names another.
    /// @param key one that [#canSignWith] accepts
    record Issuer(X500Principal name, Optional<byte[]> keyId, PrivateKey key) {
        static Issuer of(X509Certificate certificate, PrivateKey key) {
            return new Issuer(certificate.getSubjectX500Principal(), idIn(certificate), key);
        }

        /// A malformed identifier counts as none, because the extension is optional.
        private static Optional<byte[]> idIn(X509Certificate certificate) {
            try {
                return Optional.ofNullable(certificate.getExtensionValue(Extension.subjectKeyIdentifier.getId()))
                        .map(value -> ASN1OctetString.getInstance(value).getOctets())
                        .map(value -> SubjectKeyIdentifier.getInstance(value).getKeyIdentifier());
            } catch (IllegalArgumentException malformed) {
                return Optional.empty();
            }
        }

        static Issuer selfSigned(X500Principal name, KeyPair keys) {
            return new Issuer(name, Optional.of(idOf(keys.getPublic()).getKeyIdentifier()), keys.getPrivate());
        }
    }

    static boolean canSignWith(PrivateKey key) {
        return List.of("EC", "RSA").contains(key.getAlgorithm());
    }

    static X509Certificate sign(Request request, Issuer issuer) {
        var builder = new JcaX509v3CertificateBuilder(
                issuer.name(),
                new BigInteger(SERIAL_BITS, RANDOM).setBit(SERIAL_BITS),
                Date.from(request.begin()),
                Date.from(request.end()),
                request.subject(),
                request.key());
        var algorithm = issuer.key().getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
        try {
            addUse(builder, request.use());
            addNames(builder, request);
            builder.addExtension(Extension.subjectKeyIdentifier, false, idOf(request.key()));
            if (issuer.keyId().isPresent()) {
                builder.addExtension(
                        Extension.authorityKeyIdentifier,
                        false,
                        new AuthorityKeyIdentifier(issuer.keyId().get()));
            }
            var signer = new JcaContentSignerBuilder(algorithm).build(issuer.key());
            return new JcaX509CertificateConverter().getCertificate(builder.build(signer));
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException("the certificate of " + request.subject() + " cannot be signed", e);
        }
    }

    private static void addUse(X509v3CertificateBuilder builder, Use use) throws IOException {
        if (use == Use.AUTHORITY) {
            // A path length of 0: the authority may not sign intermediate authorities.
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
            return;
        }
        var purposes = use == Use.NODE
                ? new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}
                : new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth};
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
        builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
        builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
    }

    private static void addNames(X509v3CertificateBuilder builder, Request request) throws IOException {
        var names = Stream.concat(
                        request.hosts().stream().map(CertificateWriter::hostName),
                        request.uris().stream().map(uri -> new GeneralName(GeneralName.uniformResourceIdentifier, uri)))
                .toArray(GeneralName[]::new);
        if (names.length > 0) {
            builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
        }
    }

    private static GeneralName hostName(String host) {
        try {
            return new GeneralName(
                    GeneralName.iPAddress,
                    new DEROctetString(InetAddress.ofLiteral(host).getAddress()));
        } catch (IllegalArgumentException name) {
            return new GeneralName(GeneralName.dNSName, host);
        }
    }

    private static SubjectKeyIdentifier idOf(PublicKey key) {
        return new BcX509ExtensionUtils()
                .createSubjectKeyIdentifier(SubjectPublicKeyInfo.getInstance(key.getEncoded()));
    }
}
