package io.weirlog.client;

import com.google.protobuf.ByteString;
import io.weirlog.v1.PasswordMechanism;
import io.weirlog.v1.PasswordVerifier;
import io.weirlog.wire.ScramKeys;
import java.nio.CharBuffer;
import java.security.SecureRandom;
import java.text.Normalizer;
import java.util.List;

/// Derives SCRAM verifiers from a password (RFC 5802 section 3), so that the password never leaves the client.
final class PasswordHashes {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int SALT_BYTES = 32;

    /// Four times the minimum of RFC 7677. Each login, and each guess, costs on the order of ten milliseconds.
    private static final int ITERATIONS = 16_384;

    private PasswordHashes() {}

    /// Returns a verifier for each mechanism, each with its own salt.
    ///
    /// @throws IllegalArgumentException for a password that not every client could log in with
    static List<PasswordVerifier> of(char[] password) {
        if (password.length == 0) {
            throw new IllegalArgumentException("a password must not be empty");
        }
        if (isChangedByClients(password)) {
            throw new IllegalArgumentException("the password has a character that some clients change before they hash"
                    + " it (SASLprep, RFC 4013), such as a tab, a no-break space, a full-width letter, or an accent that"
                    + " is a character of its own: choose another password");
        }
        return List.of(
                verifier(PasswordMechanism.PASSWORD_MECHANISM_SCRAM_SHA_256, password, salt(), ITERATIONS),
                verifier(PasswordMechanism.PASSWORD_MECHANISM_SCRAM_SHA_512, password, salt(), ITERATIONS));
    }

    /// Returns whether SASLprep would change or reject the password. SCRAM requires it, but Kafka's clients and this
    /// one skip it, so only passwords that it leaves unchanged work with every client.
    private static boolean isChangedByClients(char[] password) {
        var text = CharBuffer.wrap(password);
        return !Normalizer.isNormalized(text, Normalizer.Form.NFKC)
                || text.codePoints().anyMatch(PasswordHashes::isDroppedOrForbidden);
    }

    /// Whether SASLprep removes or prohibits the character (RFC 4013, sections 2.1 and 2.3).
    private static boolean isDroppedOrForbidden(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.PRIVATE_USE,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> true;
            case Character.SPACE_SEPARATOR -> character != ' ';
            default -> isJoinerOrSelector(character) || character == '\uFFFC' || character == '\uFFFD';
        };
    }

    private static boolean isJoinerOrSelector(int character) {
        return character == 0x034F
                || character == 0x1806
                || (character >= 0x180B && character <= 0x180D)
                || (character >= 0xFE00 && character <= 0xFE0F);
    }

    private static byte[] salt() {
        var salt = new byte[SALT_BYTES];
        RANDOM.nextBytes(salt);
        return salt;
    }

    static PasswordVerifier verifier(PasswordMechanism mechanism, char[] password, byte[] salt, int iterations) {
        var keys = ScramKeys.of(mechanism);
        var salted = keys.salted(password, salt, iterations);
        return PasswordVerifier.newBuilder()
                .setMechanism(mechanism)
                .setSalt(ByteString.copyFrom(salt))
                .setIterations(iterations)
                .setStoredKey(ByteString.copyFrom(keys.storedKey(salted)))
                .setServerKey(ByteString.copyFrom(keys.serverKey(salted)))
                .build();
    }
}
