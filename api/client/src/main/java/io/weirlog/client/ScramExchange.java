package io.weirlog.client;

import io.weirlog.wire.ScramKeys;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.stream.Collectors;

/// The client side of a SCRAM login (RFC 5802, RFC 7677). The password is never sent, and the broker must prove that it
/// has the user's credentials.
final class ScramExchange {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int NONCE_BYTES = 24;
    /// Fewer iterations would make it cheap for a fake broker to guess the password from the proof.
    private static final int ITERATIONS_MIN = 4_096;
    private static final int ITERATIONS_MAX = 1_000_000;

    private final ScramKeys keys;
    private final ScramPassword password;
    private final String first;
    private final String nonce;
    private byte[] signature = new byte[0];

    ScramExchange(ScramKeys keys, String user, ScramPassword password) {
        var random = new byte[NONCE_BYTES];
        RANDOM.nextBytes(random);
        this.keys = keys;
        this.nonce = Base64.getEncoder().encodeToString(random);
        this.password = password;
        this.first = "n=" + user.replace("=", "=3D").replace(",", "=2C") + ",r=" + nonce;
    }

    byte[] first() {
        return bytes("n,," + first);
    }

    /// @param challenge the answer to the first message
    /// @throws IllegalArgumentException if the challenge is malformed, or its nonce or iteration count is invalid
    byte[] last(byte[] challenge) {
        var server = new String(challenge, StandardCharsets.UTF_8);
        var attributes = attributes(server);
        var theirs = attributes.getOrDefault("r", "");
        int iterations = Integer.parseInt(attributes.getOrDefault("i", "0"));
        if (!theirs.startsWith(nonce)) {
            throw new IllegalArgumentException("the broker's SCRAM challenge is invalid: it has another nonce");
        }
        if (iterations < ITERATIONS_MIN || iterations > ITERATIONS_MAX) {
            throw new IllegalArgumentException("the broker's SCRAM challenge is invalid: it asks for " + iterations
                    + " iterations, not " + ITERATIONS_MIN + " to " + ITERATIONS_MAX);
        }
        var salted = password.salted(keys, Base64.getDecoder().decode(attributes.getOrDefault("s", "")), iterations);
        var withoutProof = "c=biws,r=" + theirs;
        var exchange = first + "," + server + "," + withoutProof;
        signature = keys.hmac(keys.serverKey(salted), exchange);
        var proof = keys.clientKey(salted);
        var mask = keys.hmac(keys.hash(proof), exchange);
        for (int i = 0; i < proof.length; i++) {
            proof[i] ^= mask[i];
        }
        return bytes(withoutProof + ",p=" + Base64.getEncoder().encodeToString(proof));
    }

    /// Returns whether the broker's signature proves that it has the user's credentials.
    boolean isProvedBy(byte[] answer) {
        return signature.length > 0
                && MessageDigest.isEqual(
                        answer, bytes("v=" + Base64.getEncoder().encodeToString(signature)));
    }

    private static Map<String, String> attributes(String message) {
        return Arrays.stream(message.split(","))
                .filter(part -> part.length() > 2)
                .collect(Collectors.toMap(part -> part.substring(0, 1), part -> part.substring(2), (a, b) -> a));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
