package io.weirlog.kafka.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weirlog.kafka.auth.SaslExchange.MalformedLoginException;
import io.weirlog.kafka.auth.SaslExchange.Proof;
import io.weirlog.server.security.Authenticator;
import io.weirlog.server.security.Authenticator.Login;
import io.weirlog.server.security.LoginRefused;
import io.weirlog.server.security.LoginRefused.Cause;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/// The mechanisms that log in with a single message.
///
/// ```
/// PLAIN        [authzid] 0x00 user 0x00 (password | token)                                    (RFC 4616)
/// OAUTHBEARER  "n," ["a=" authzid] "," 0x01 "auth=Bearer " token 0x01 {key=value 0x01} 0x01   (RFC 7628)
/// ```
///
/// An `authzid` names whom the client wants to act as. That can only be the user itself.
final class SaslMessages {
    private static final char NUL = '\0';
    private static final String SEPARATOR = "\u0001";
    private static final String ACTS_AS = "a=";
    private static final String AUTH = "auth=";
    private static final String SCHEME = "bearer ";

    /// Matches Weirlog's tokens, its session tokens and JWTs.
    private static final Pattern TOKEN_START = Pattern.compile("wl[ts]_|eyJ");

    private SaslMessages() {}

    static Proof password(byte[] message, Authenticator logins) throws LoginRefused {
        var chars = decoded(message);
        var password = new char[0];
        try {
            var userAt = indexOf(chars, NUL, 0) + 1;
            var passwordAt = userAt == 0 ? 0 : indexOf(chars, NUL, userAt) + 1;
            if (passwordAt == 0 || indexOf(chars, NUL, passwordAt) >= 0) {
                throw new MalformedLoginException("a PLAIN login is a user and a password, each after a zero byte");
            }
            password = Arrays.copyOfRange(chars, passwordAt, chars.length);
            var proof = tokenOrPassword(new String(chars, userAt, passwordAt - 1 - userAt), password, logins);
            checked(proof.login(), new String(chars, 0, userAt - 1));
            return proof;
        } finally {
            Arrays.fill(chars, NUL);
            Arrays.fill(password, NUL);
        }
    }

    /// Many tools can pass a token only as a password. Tokens are tried first, because that check is the cheaper one.
    /// A password may look like a token, or be another user's token. That decides only which refusal is sent.
    private static Proof tokenOrPassword(String user, char[] secret, Authenticator logins) throws LoginRefused {
        var text = new String(secret);
        boolean isToken = TOKEN_START.matcher(text).lookingAt();
        LoginRefused asToken;
        try {
            var login = logins.token(text);
            if (login.user().name().equals(user)) {
                return byToken(login, text, logins);
            }
            isToken = true;
            asToken =
                    new LoginRefused("the token belongs to '" + login.user().name() + "': give that name as the user");
        } catch (LoginRefused refused) {
            asToken = refused;
        }
        try {
            return Proof.byPassword(logins.password(user, secret));
        } catch (LoginRefused asPassword) {
            throw isToken && asPassword.why() == Cause.CREDENTIALS ? asToken : asPassword;
        }
    }

    static Proof token(byte[] message, Authenticator logins) throws LoginRefused {
        var parts = List.of(new String(decoded(message)).split(SEPARATOR, -1));
        var header = List.of(parts.getFirst().split(",", -1));
        var isHeader = header.size() == 3
                && header.getFirst().equals("n")
                && (header.get(1).isEmpty() || header.get(1).startsWith(ACTS_AS))
                && header.getLast().isEmpty();
        if (!isHeader) {
            throw new MalformedLoginException("an OAUTHBEARER login begins with 'n,,'");
        }
        var token = parts.stream()
                .skip(1)
                .filter(part -> part.startsWith(AUTH))
                .map(part -> part.substring(AUTH.length()))
                .filter(value -> value.regionMatches(true, 0, SCHEME, 0, SCHEME.length()))
                .map(value -> value.substring(SCHEME.length()).strip())
                .findFirst()
                .orElseThrow(() -> new MalformedLoginException("an OAUTHBEARER login has 'auth=Bearer' and a token"));
        var actsAs = header.get(1).isEmpty() ? "" : header.get(1).substring(ACTS_AS.length());
        var login = checked(logins.token(token), actsAs.replace("=2C", ",").replace("=3D", "="));
        return byToken(login, token, logins);
    }

    private static Proof byToken(Login login, String token, Authenticator logins) {
        // Only the admin token never expires.
        return login.expiresAt().isEmpty() ? Proof.byFileToken(login, token, logins) : Proof.byToken(login, token);
    }

    private static Login checked(Login login, String actsAs) {
        if (!actsAs.isEmpty() && !actsAs.equals(login.user().name())) {
            throw new MalformedLoginException("a client cannot act as another user");
        }
        return login;
    }

    private static char[] decoded(byte[] message) {
        CharBuffer decoded;
        try {
            decoded = UTF_8.newDecoder().decode(ByteBuffer.wrap(message));
        } catch (CharacterCodingException e) {
            throw new MalformedLoginException("a login is in UTF-8");
        }
        var chars = new char[decoded.remaining()];
        decoded.get(chars);
        Arrays.fill(decoded.array(), NUL);
        return chars;
    }

    private static int indexOf(char[] chars, char wanted, int from) {
        for (var i = from; i < chars.length; i++) {
            if (chars[i] == wanted) {
                return i;
            }
        }
        return -1;
    }
}
