package io.weirlog.cli.access;

import com.google.common.hash.Hashing;
import io.weirlog.cli.declare.Change.Step;
import io.weirlog.cli.declare.Comparison;
import io.weirlog.cli.declare.Declaration;
import io.weirlog.cli.declare.Entry;
import io.weirlog.cli.support.BootstrapOption;
import io.weirlog.cli.support.SecretLine;
import io.weirlog.client.AccessRequests;
import io.weirlog.client.WeirlogException;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.RevokeTokenRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The tokens and passwords of a file's users.
final class DeclaredLogins {
    /// The description of a token tells who made it. Only tokens with this one are ever revoked.
    private static final String MARK = "weirlog apply";

    private static final Duration LIFETIME = Duration.ofDays(3_650);
    private static final int TOKEN_CHARS_MIN = 32;

    private final BootstrapOption bootstrap;
    private final boolean skipsSecrets;
    private final Map<String, String> usersByToken = new HashMap<>();

    private record Token(Entry file, String id, String text) {}

    /// @param tokens empty if the user's tokens stay as they are
    record Logins(String user, boolean perSite, Optional<Map<String, Token>> tokens, Optional<char[]> password) {}

    DeclaredLogins(BootstrapOption bootstrap, boolean skipsSecrets) {
        this.bootstrap = bootstrap;
        this.skipsSecrets = skipsSecrets;
    }

    Logins read(Entry user) {
        var files = user.take("token-files");
        var password = user.take("password-file")
                .filter(_ -> !skipsSecrets)
                .flatMap(given -> given.attempt(one -> SecretLine.read(one.file(), "the password")));
        boolean stay = skipsSecrets || (files.isEmpty() && user.document().isTrue(Declaration.KEEP_TOKENS));
        var tokens = new LinkedHashMap<String, Token>();
        for (var file : files.filter(_ -> !stay).map(Entry::items).orElse(List.of())) {
            file.attempt(one -> token(one, user.name())).ifPresent(token -> tokens.put(token.id, token));
        }
        return new Logins(
                user.name(),
                user.isTrue(Declaration.PER_SITE),
                stay ? Optional.empty() : Optional.of(tokens),
                password);
    }

    private Token token(Entry file, String user) throws IOException {
        var text = String.valueOf(SecretLine.read(file.file(), "the token")).strip();
        if (text.length() < TOKEN_CHARS_MIN || !text.matches("\\p{Graph}+")) {
            throw new IOException("a token has at least " + TOKEN_CHARS_MIN
                    + " ASCII characters and no space: make one with openssl rand -hex 32");
        }
        var hash = Hashing.sha256().hashString(text, StandardCharsets.US_ASCII).asBytes();
        var token = new Token(file, AccessToken.idOf(hash), text);
        var first = usersByToken.computeIfAbsent(token.id, _ -> user);
        if (!first.equals(user)) {
            throw new IOException("the user " + first + " has the same token");
        }
        return token;
    }

    void compare(Logins logins, AccessState state, Comparison comparison) {
        logins.tokens.ifPresent(tokens -> compareTokens(logins, tokens, state, comparison));
        logins.password.ifPresent(password -> {
            if (!state.passwords().contains(logins.user)) {
                comparison.add(
                        Step.ADD_LOGINS,
                        List.of("set a password"),
                        AccessServiceGrpc.getCreateUserMethod(),
                        AccessRequests.createUser(logins.user, password));
            } else if (!logsIn(logins.user, password)) {
                comparison.add(
                        Step.ADD_LOGINS,
                        List.of("change the password"),
                        AccessServiceGrpc.getAlterUserMethod(),
                        AccessRequests.changePassword(logins.user, password));
            }
        });
    }

    /// The cluster lists no hashes of passwords, so only a login can compare one.
    private boolean logsIn(String user, char[] password) {
        try (var client = bootstrap.clientAs(user, password)) {
            var _ = client.admin().access().self().whoAmI();
            return true;
        } catch (WeirlogException e) {
            if (e.reason() != ErrorReason.ERROR_REASON_LOGIN_REFUSED) {
                throw e;
            }
            return false;
        }
    }

    private static void compareTokens(
            Logins logins, Map<String, Token> tokens, AccessState state, Comparison comparison) {
        var access = comparison.client().admin().access();
        // The mirror copies the other site's tokens, and would bring them back after each revocation.
        var mark = logins.perSite ? MARK + " in " + comparison.target().identity() : MARK;
        for (var token : tokens.values()) {
            var known = state.tokensById().get(token.id);
            if (known == null) {
                comparison.add(
                        Step.ADD_LOGINS,
                        List.of("add the token " + token.id),
                        AccessServiceGrpc.getCreateTokenMethod(),
                        AccessRequests.createToken(logins.user, token.text, LIFETIME, mark));
            } else if (!known.user().equals(logins.user)) {
                token.file.fault("this token belongs to the user " + known.user());
            } else if (known.expiresAt().isBefore(Instant.now())) {
                token.file.fault("this token has expired: put a new one into the file");
            } else if (!known.description().startsWith(MARK)) {
                comparison.warn("the token " + token.id + " was created by hand, so it ends at " + known.expiresAt()
                        + ", and apply will not revoke it");
            }
        }
        boolean keepsLogin = !tokens.isEmpty()
                || logins.password.isPresent()
                || state.passwords().contains(logins.user);
        for (var known : state.tokens().getOrDefault(logins.user, List.of())) {
            var note = known.description();
            boolean isOurs = logins.perSite ? note.equals(mark) || note.equals(MARK) : note.startsWith(MARK);
            if (isOurs && !tokens.containsKey(known.id())) {
                comparison.plan(
                        RevokeTokenRequest.newBuilder().setId(known.id()).build());
                comparison.add(
                        Step.REVOKE_TOKENS,
                        List.of("revoke the token " + known.id()),
                        () -> access.revokeToken(known.id()));
            } else {
                keepsLogin |= known.expiresAt().isAfter(Instant.now());
            }
        }
        if (!keepsLogin
                && comparison.has(Step.REVOKE_TOKENS)
                && access.self().whoAmI().user().equals(logins.user)) {
            throw new IllegalArgumentException("this would revoke your own last token: list it in token-files");
        }
    }
}
