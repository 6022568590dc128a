package io.weirlog.server.tls;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.tls.DevelopmentCa.Validity;
import io.weirlog.tls.Pem;
import io.weirlog.tls.TlsFileException;
import io.weirlog.tls.TlsFiles;
import io.weirlog.tls.TlsKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes, clients and commands all read keys through [TlsKeys].
class KeyFormatsTest {
    private static final String P256 = "1.2.840.10045.3.1.7";
    /// The smallest size that the JDK accepts in certificates. Larger keys take long to generate.
    private static final int RSA_BITS = 1024;

    private final Validity valid = new Validity(Instant.now(), Duration.ofDays(1));

    @TempDir
    private Path folder;

    private static String pem(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + label
                + "-----\n";
    }

    private static byte[] pkcs1(PrivateKey key) {
        return PrivateKeyInfo.getInstance(key.getEncoded()).getPrivateKey().getOctets();
    }

    private static byte[] sec1(PrivateKey key, String curve) throws IOException {
        return new org.bouncycastle.asn1.sec.ECPrivateKey(
                        256, ((ECPrivateKey) key).getS(), new ASN1ObjectIdentifier(curve))
                .getEncoded();
    }

    private static KeyPair rsa() throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(RSA_BITS);
        return generator.generateKeyPair();
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text);
    }

    /// `openssl ecparam -genkey` writes the curve in a block of its own before the key.
    @Test
    void readsSec1() throws Exception {
        var authority = DevelopmentCa.create("CA", valid);
        var own = authority.client("ann", valid);
        var keys = TlsKeys.open(TlsFiles.of(
                write("own.crt", own.certificatePem()),
                write(
                        "own.key",
                        pem("EC PARAMETERS", new ASN1ObjectIdentifier(P256).getEncoded())
                                + pem("EC PRIVATE KEY", sec1(own.key(), P256))),
                write("ca.crt", authority.certificatePem())));
        assertEquals(own.key(), keys.current().own().orElseThrow().key());
    }

    /// Other tools derive the identifier of an authority's key in another way than Weirlog does.
    @Test
    void anAuthorityOfAnotherToolSignsWithItsPkcs1Key() throws Exception {
        var pair = rsa();
        var name = new X500Principal("CN=Other CA");
        var issuer = CertificateWriter.Issuer.selfSigned(name, pair);
        var request = new CertificateWriter.Request(
                name,
                pair.getPublic(),
                valid.begin(),
                valid.end(),
                CertificateWriter.Use.AUTHORITY,
                List.of(),
                List.of());
        var hex = HexFormat.of();
        var otherId = "07".repeat(20);
        var encoded = hex.formatHex(CertificateWriter.sign(request, issuer).getEncoded())
                .replace(hex.formatHex(issuer.keyId().orElseThrow()), otherId);
        var trusted = write("ca.crt", Pem.certificate(hex.parseHex(encoded)));

        var authority = DevelopmentCa.load(trusted, write("ca.key", pem("RSA PRIVATE KEY", pkcs1(pair.getPrivate()))));

        var signed = authority.client("ann", valid).certificate();
        TlsKeys.open(TlsFiles.trusting(trusted))
                .trustManager()
                .checkClientTrusted(new X509Certificate[] {signed}, "EC");
        assertTrue(hex.formatHex(signed.getExtensionValue("2.5.29.35")).endsWith(otherId));
        assertArrayEquals(
                pair.getPrivate().getEncoded(), read(authority.keyPem()).getEncoded());
    }

    @Test
    void anAuthorityWithTheKeyOfAnotherIsRefused() throws Exception {
        var certificate = write("ca.crt", DevelopmentCa.create("CA", valid).certificatePem());
        var key = write("ca.key", DevelopmentCa.create("CA", valid).keyPem());
        var refused = assertThrows(TlsFileException.class, () -> DevelopmentCa.load(certificate, key));
        assertTrue(String.valueOf(refused.getMessage()).contains("does not belong to"), refused::getMessage);
    }

    @Test
    void aClientsCertificateIsNoAuthority() throws Exception {
        var client = DevelopmentCa.create("CA", valid).client("ann", valid);
        var certificate = write("ca.crt", client.certificatePem());
        var key = write("ca.key", client.keyPem());
        var refused = assertThrows(TlsFileException.class, () -> DevelopmentCa.load(certificate, key));
        assertTrue(String.valueOf(refused.getMessage()).contains("may not sign certificates"), refused::getMessage);
    }

    @Test
    void anEncryptedKeyIsNamedAsSuch() {
        var header = "-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\n";
        for (var label : List.of("RSA PRIVATE KEY", "EC PRIVATE KEY")) {
            assertRefused(pem(label, new byte[16]).replaceFirst("-----\n", header), "is encrypted");
        }
    }

    @Test
    void aDamagedOrUnknownKeyIsRefused() throws Exception {
        var key = DevelopmentCa.create("CA", valid).client("ann", valid).key();
        var whole = sec1(key, P256);
        for (int length = 0; length < whole.length; length++) {
            assertRefused(pem("EC PRIVATE KEY", Arrays.copyOf(whole, length)), "cannot be read");
        }
        assertRefused(pem("RSA PRIVATE KEY", whole), "its version is not 0");
        assertRefused(pem("EC PRIVATE KEY", sec1(key, "1.2.3.4")), "it does not name a known curve");
        assertRefused(pem("OPENSSH PRIVATE KEY", whole), "unsupported format (OPENSSH PRIVATE KEY)");
    }

    /// The JDK reads a certificate although such an extension is malformed.
    @Test
    void anAuthorityWithAMalformedKeyIdentifierSignsWithoutNamingIt() throws Exception {
        var authority = DevelopmentCa.create("CA", valid);
        var hex = HexFormat.of();
        var whole = hex.formatHex(authority.certificate().getEncoded());
        var extension = "0603551d0e041604";
        var damaged = hex.parseHex(whole.replace(extension + "14", extension + "ff"));

        var loaded = DevelopmentCa.load(write("ca.crt", Pem.certificate(damaged)), write("ca.key", authority.keyPem()));

        assertNull(loaded.client("ann", valid).certificate().getExtensionValue("2.5.29.35"));
    }

    private static PrivateKey read(String text) throws TlsFileException {
        return Pem.privateKey(Path.of("own.key"), text.getBytes(StandardCharsets.US_ASCII));
    }

    private static void assertRefused(String text, String message) {
        var refused = assertThrows(TlsFileException.class, () -> read(text));
        assertTrue(String.valueOf(refused.getMessage()).startsWith("own.key "), refused::getMessage);
        assertTrue(String.valueOf(refused.getMessage()).contains(message), refused::getMessage);
    }
}
