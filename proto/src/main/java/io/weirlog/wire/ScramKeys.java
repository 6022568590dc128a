package io.weirlog.wire;

import io.weirlog.v1.PasswordMechanism;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/// The functions of SCRAM (RFC 5802 section 3) for one mechanism, as clients and brokers use them.
///
/// @param keyBytes the size of the mechanism's hash: 32 or 64
public record ScramKeys(int keyBytes) {
    public static ScramKeys of(PasswordMechanism mechanism) {
        return new ScramKeys(mechanism == PasswordMechanism.PASSWORD_MECHANISM_SCRAM_SHA_512 ? 64 : 32);
    }

    private int bits() {
        return keyBytes * Byte.SIZE;
    }

    /// Derives the salted password with PBKDF2, which takes tens of milliseconds.
    public byte[] salted(char[] password, byte[] salt, int iterations) {
        var spec = new PBEKeySpec(password, salt, iterations, bits());
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA" + bits())
                    .generateSecret(spec)
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java runtime has PBKDF2 with SHA-2", e);
        } finally {
            spec.clearPassword();
        }
    }

    public byte[] clientKey(byte[] salted) {
        return hmac(salted, "Client Key");
    }

    public byte[] storedKey(byte[] salted) {
        return hash(clientKey(salted));
    }

    public byte[] serverKey(byte[] salted) {
        return hmac(salted, "Server Key");
    }

    public byte[] hmac(byte[] key, String text) {
        return hmac(key, text.getBytes(StandardCharsets.UTF_8));
    }

    public byte[] hmac(byte[] key, byte[] text) {
        var algorithm = "HmacSHA" + bits();
        try {
            var mac = Mac.getInstance(algorithm);
            mac.init(new SecretKeySpec(key, algorithm));
            return mac.doFinal(text);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java runtime has HMAC with SHA-2", e);
        }
    }

    public byte[] hash(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-" + bits()).digest(bytes);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java runtime has SHA-2", e);
        }
    }
}
