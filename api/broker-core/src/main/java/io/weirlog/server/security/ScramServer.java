package io.weirlog.server.security;

import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.server.security.Authenticator.ScramProof;
import io.weirlog.server.security.KnownPasswords.Known;
import io.weirlog.wire.ScramKeys;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The broker's part of a SCRAM exchange (RFC 5802 section 5).
///
/// ```
/// waiting for the first message --"n,,n=ann,r=…"--> waiting for the final one --"c=biws,r=…,p=…"--> done
/// any --anything else--> refused, for good
/// ```
/// Channel binding is not offered. An exchange costs the broker only a few hashes.
final class ScramServer implements Authenticator.ScramExchange {
    static final int MESSAGE_BYTES_MAX = 8 * 1024;

    private static final int NONCE_BYTES = 24;
    private static final SecureRandom RANDOM = new SecureRandom();
    /// Attributes after the nonce are extensions and are ignored.
    private static final Pattern FIRST = Pattern.compile("([ny],(?:a=([^,]*))?,)(n=([^,]+),r=([!-+\\--~]+)(?:,.*)?)");
    private static final Pattern FINAL = Pattern.compile("(c=([^,]+),r=([!-+\\--~]+)(?:,.*)?),p=([^,]+)");
    private static final Pattern ESCAPED = Pattern.compile("=(?!2C|3D)");

    private final ScramMechanism mechanism;
    private final ScramKeys keys;
    private final KnownPasswords passwords;
    private @Nullable Begun begun;
    private boolean over;
    private Optional<ScramProof> proof = Optional.empty();

    /// @param header the header that the final message has to repeat
    /// @param messages the first two messages of the exchange, without the header
    private record Begun(String user, Known known, String header, String clientNonce, String nonce, String messages) {
        /// librdkafka before 2.6.1 repeats the client nonce before the combined nonce, which Kafka before 4.0 accepts.
        private boolean isNonce(String last) {
            return last.equals(nonce) || last.equals(clientNonce + nonce);
        }
    }

    ScramServer(ScramMechanism mechanism, KnownPasswords passwords) {
        this.mechanism = mechanism;
        this.keys = new ScramKeys(mechanism.keyBytes());
        this.passwords = passwords;
    }

    @Override
    public byte[] answer(byte[] message) throws LoginRefused {
        var former = begun;
        if (over || message.length > MESSAGE_BYTES_MAX) {
            over = true;
            throw malformed();
        }
        var text = new String(message, StandardCharsets.UTF_8);
        over = true; // The exchange stays ended if this message is refused.
        var answer = former == null ? first(text) : last(former, text);
        over = former != null;
        return answer.getBytes(StandardCharsets.UTF_8);
    }

    private String first(String message) throws LoginRefused {
        var parts = FIRST.matcher(message);
        if (!parts.matches() || ESCAPED.matcher(parts.group(4)).find()) {
            throw malformed();
        }
        var user = parts.group(4).replace("=2C", ",").replace("=3D", "=");
        var other = parts.group(2);
        if (other != null && !other.equals(parts.group(4))) {
            throw new LoginRefused("logging in on behalf of another user is not supported");
        }
        var random = new byte[NONCE_BYTES];
        RANDOM.nextBytes(random);
        var nonce = parts.group(5) + Base64.getEncoder().encodeToString(random);
        var known = passwords.find(user, mechanism);
        var salt = Base64.getEncoder().encodeToString(known.credential().salt().toByteArray());
        var answer = "r=" + nonce + ",s=" + salt + ",i=" + known.credential().iterations();
        begun = new Begun(user, known, parts.group(1), parts.group(5), nonce, parts.group(3) + "," + answer);
        return answer;
    }

    private String last(Begun former, String message) throws LoginRefused {
        var parts = FINAL.matcher(message);
        if (!parts.matches()
                || !former.isNonce(parts.group(3))
                || !Arrays.equals(decoded(parts.group(2)), former.header().getBytes(StandardCharsets.UTF_8))) {
            throw malformed();
        }
        var exchange = former.messages() + "," + parts.group(1);
        var credential = former.known().credential();
        var clientKey = decoded(parts.group(4));
        var signature = keys.hmac(credential.storedKey().toByteArray(), exchange);
        if (clientKey.length != signature.length) {
            throw malformed();
        }
        for (int i = 0; i < signature.length; i++) {
            clientKey[i] ^= signature[i];
        }
        // An unknown user's fake credential never matches, so the failure looks like that of a wrong password.
        if (!credential.storedKey().isEqualTo(keys.hash(clientKey))
                || !former.known().real()) {
            throw passwords.refusal(former.user());
        }
        proof = Optional.of(new ScramProof(former.user(), mechanism, SecretBytes.of(clientKey)));
        return "v="
                + Base64.getEncoder()
                        .encodeToString(keys.hmac(credential.serverKey().toByteArray(), exchange));
    }

    private static byte[] decoded(String base64) throws LoginRefused {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            throw malformed();
        }
    }

    private static LoginRefused malformed() {
        return new LoginRefused("this is not a valid SCRAM exchange (RFC 5802)");
    }

    @Override
    public Optional<ScramProof> proof() {
        return proof;
    }
}
