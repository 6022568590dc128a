package io.weirlog.server.tls;

import com.google.common.hash.Hashing;
import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;

/// Writes and signs X.509 certificates (RFC 5280), as far as [DevelopmentCa] needs them: the JDK reads certificates,
/// but has no API that makes them.
///
/// ```
/// Certificate    SEQUENCE { TBSCertificate, algorithm, BIT STRING signature }
/// TBSCertificate SEQUENCE { [0] version 3, serial, algorithm, issuer, validity, subject, key, [3] extensions }
/// ```
final class CertificateWriter {
    private static final int SERIAL_BYTES = 16;
    private static final String ECDSA_SHA256 = "1.2.840.10045.4.3.2";
    private static final String RSA_SHA256 = "1.2.840.113549.1.1.11";
    private static final String SUBJECT_KEY_ID = "2.5.29.14";
    private static final String KEY_USAGE = "2.5.29.15";
    private static final String ALTERNATIVE_NAMES = "2.5.29.17";
    private static final String BASIC_CONSTRAINTS = "2.5.29.19";
    private static final String AUTHORITY_KEY_ID = "2.5.29.35";
    private static final String EXTENDED_KEY_USAGE = "2.5.29.37";
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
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
            var id = Optional.ofNullable(certificate.getExtensionValue(SUBJECT_KEY_ID))
                    .flatMap(Der::readOctets)
                    .flatMap(Der::readOctets);
            return new Issuer(certificate.getSubjectX500Principal(), id, key);
        }

        static Issuer selfSigned(X500Principal name, KeyPair keys) {
            return new Issuer(name, Optional.of(CertificateWriter.keyId(keys.getPublic())), keys.getPrivate());
        }

        private boolean isRsa() {
            return key.getAlgorithm().equals("RSA");
        }
    }

    static boolean canSignWith(PrivateKey key) {
        return List.of("EC", "RSA").contains(key.getAlgorithm());
    }

    static X509Certificate sign(Request request, Issuer issuer) {
        var body = body(request, issuer);
        try {
            var signer = Signature.getInstance(issuer.isRsa() ? "SHA256withRSA" : "SHA256withECDSA");
            signer.initSign(issuer.key());
            signer.update(body);
            var certificate = Der.sequence(body, algorithm(issuer), Der.bitString(signer.sign()));
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(certificate));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the certificate of " + request.subject() + " cannot be signed", e);
        }
    }

    private static byte[] body(Request request, Issuer issuer) {
        var serial = new byte[SERIAL_BYTES];
        RANDOM.nextBytes(serial);
        serial[0] = (byte) ((serial[0] & 0x3f) | 0x40); // This makes it positive and of full length.
        return Der.sequence(
                Der.explicit(0, Der.integer(new byte[] {2})),
                Der.integer(serial),
                algorithm(issuer),
                issuer.name().getEncoded(),
                Der.sequence(Der.time(request.begin()), Der.time(request.end())),
                request.subject().getEncoded(),
                request.key().getEncoded(),
                Der.explicit(3, Der.sequence(extensions(request, issuer))));
    }

    private static byte[] algorithm(Issuer issuer) {
        return issuer.isRsa()
                ? Der.sequence(Der.oid(RSA_SHA256), Der.nullValue())
                : Der.sequence(Der.oid(ECDSA_SHA256));
    }

    private static byte[][] extensions(Request request, Issuer issuer) {
        var extensions = new ArrayList<byte[]>();
        boolean authority = request.use() == Use.AUTHORITY;
        extensions.add(critical(
                BASIC_CONSTRAINTS,
                // A path length of 0: the authority may not sign intermediate authorities.
                authority ? Der.sequence(Der.bool(true), Der.integer(new byte[] {0})) : Der.sequence()));
        // An authority gets keyCertSign and cRLSign (bits 5 and 6 from the left); others get digitalSignature (bit 0).
        extensions.add(critical(KEY_USAGE, authority ? Der.bits(0b0000_0110, 1) : Der.bits(0b1000_0000, 7)));
        switch (request.use()) {
            case AUTHORITY -> {
                // No extended key usage, so the authority does not restrict the purposes of its certificates.
            }
            case NODE ->
                extensions.add(extension(EXTENDED_KEY_USAGE, Der.sequence(Der.oid(SERVER_AUTH), Der.oid(CLIENT_AUTH))));
            case CLIENT -> extensions.add(extension(EXTENDED_KEY_USAGE, Der.sequence(Der.oid(CLIENT_AUTH))));
        }
        if (!request.hosts().isEmpty() || !request.uris().isEmpty()) {
            extensions.add(extension(ALTERNATIVE_NAMES, alternativeNames(request)));
        }
        extensions.add(extension(SUBJECT_KEY_ID, Der.octets(keyId(request.key()))));
        issuer.keyId().ifPresent(id -> extensions.add(extension(AUTHORITY_KEY_ID, Der.sequence(Der.implicit(0, id)))));
        return extensions.toArray(byte[][]::new);
    }

    private static byte[] critical(String oid, byte[] value) {
        return Der.sequence(Der.oid(oid), Der.bool(true), Der.octets(value));
    }

    private static byte[] extension(String oid, byte[] value) {
        return Der.sequence(Der.oid(oid), Der.octets(value));
    }

    private static byte[] alternativeNames(Request request) {
        var names = new ArrayList<byte[]>();
        request.hosts().forEach(host -> names.add(hostName(host)));
        request.uris().forEach(uri -> names.add(Der.implicit(6, uri.getBytes(StandardCharsets.US_ASCII))));
        return Der.sequence(names.toArray(byte[][]::new));
    }

    private static byte[] hostName(String host) {
        try {
            return Der.implicit(7, InetAddress.ofLiteral(host).getAddress());
        } catch (IllegalArgumentException name) {
            return Der.implicit(2, host.getBytes(StandardCharsets.US_ASCII));
        }
    }

    /// Derives a key identifier. RFC 5280, section 4.2.1.2, allows any method that always gives a key the same one.
    private static byte[] keyId(PublicKey key) {
        return Arrays.copyOf(Hashing.sha256().hashBytes(key.getEncoded()).asBytes(), 20);
    }
}
