package io.weirlog.server.security;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.weirlog.metadata.access.ScramCredential;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.metadata.access.UserCredentials;
import io.weirlog.server.request.ClientIdentity.Principal;
import io.weirlog.server.security.Authenticator.Login;
import io.weirlog.wire.ScramKeys;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;

/// Checks plaintext passwords. A check takes tens of milliseconds of CPU, so few run at once. Correct passwords are
/// cached, because clients may send them with every call.
final class PlainPasswords {
    private static final int REMEMBERED_MAX = 10_000;
    private static final ScramKeys QUICK = new ScramKeys(ScramMechanism.SCRAM_SHA_256.keyBytes());

    private final KnownPasswords passwords;
    private final Cache<String, Proof> proofs = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumSize(REMEMBERED_MAX)
            .build();
    /// Wrong passwords, each with the credentials that it was checked against.
    private final Cache<Attempt, UserCredentials> failures = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumSize(REMEMBERED_MAX)
            .build();

    private final byte[] secret = new byte[32];
    private final LoginLimiter work;
    private final Derivation derivation;

    /// The costly step of a check.
    @FunctionalInterface
    interface Derivation {
        byte[] salted(ScramKeys keys, char[] password, byte[] salt, int iterations);
    }

    /// A verified password, hashed with this process's secret. It is valid while the user has this credential.
    private record Proof(ScramCredential credential, SecretBytes hash) {}

    private record Attempt(String user, SecretBytes hash) {}

    PlainPasswords(KnownPasswords passwords) {
        this(passwords, new LoginLimiter("password"), ScramKeys::salted);
    }

    PlainPasswords(KnownPasswords passwords, LoginLimiter work, Derivation derivation) {
        this.passwords = passwords;
        this.work = work;
        this.derivation = derivation;
        new SecureRandom().nextBytes(secret);
    }

    /// Returns the login if the password is cached as correct; empty otherwise.
    Optional<Login> remembered(String user, char[] password) {
        for (var mechanism : ScramMechanism.values()) {
            var proof = Optional.ofNullable(proofs.getIfPresent(key(user, mechanism)));
            if (proof.isPresent()) {
                var known = passwords.find(user, mechanism);
                if (known.real()
                        && proof.get().credential().equals(known.credential())
                        && proof.get().hash().isEqualTo(quickHash(password))) {
                    return Optional.of(login(user, known.credential()));
                }
            }
        }
        return Optional.empty();
    }

    /// Accepts the password of any mechanism, as SCRAM does. Kafka's tools can set a different one for each mechanism.
    Login check(String user, char[] password) throws LoginRefused {
        var credentials = passwords.user(user);
        var login = remembered(user, password);
        if (login.isEmpty()) {
            // Another login may verify this password while this one waits for its permit.
            login = work.run(() -> remembered(user, password).or(() -> verified(user, password)));
        }
        if (login.isPresent()) {
            return login.get();
        }
        var attempt = attempt(user, password);
        credentials.ifPresent(checked -> failures.put(attempt, checked));
        throw passwords.refusal(user);
    }

    /// Returns whether there is no such user, or [#check] has refused this password for the user's current credentials.
    boolean isKnownWrong(String user, char[] password) {
        var credentials = passwords.user(user);
        return credentials.isEmpty()
                || Optional.ofNullable(failures.getIfPresent(attempt(user, password)))
                        .equals(credentials);
    }

    private Attempt attempt(String user, char[] password) {
        return new Attempt(user, SecretBytes.of(quickHash(password)));
    }

    private Optional<Login> verified(String user, char[] password) {
        return passwords.mechanisms(user).stream()
                .flatMap(one -> verified(user, password, one).stream())
                .findFirst();
    }

    private Optional<Login> verified(String user, char[] password, ScramMechanism mechanism) {
        var keys = new ScramKeys(mechanism.keyBytes());
        var known = passwords.find(user, mechanism);
        var credential = known.credential();
        var salted = derivation.salted(keys, password, credential.salt().toByteArray(), credential.iterations());
        var stored = keys.storedKey(salted);
        if (!credential.storedKey().isEqualTo(stored) || !known.real()) {
            return Optional.empty();
        }
        proofs.put(key(user, mechanism), new Proof(credential, SecretBytes.of(quickHash(password))));
        return Optional.of(login(user, credential));
    }

    private static String key(String user, ScramMechanism mechanism) {
        return mechanism + " " + user;
    }

    /// An HTTP request needs this hash twice. It never leaves the process, so a secret prefix does instead of the
    /// slower HMAC.
    private byte[] quickHash(char[] password) {
        var bytes = StandardCharsets.UTF_8.encode(CharBuffer.wrap(password));
        var keyed = Arrays.copyOf(secret, secret.length + bytes.remaining());
        bytes.get(keyed, secret.length, bytes.remaining());
        return QUICK.hash(keyed);
    }

    private static Login login(String user, ScramCredential credential) {
        return new Login(Principal.User.byPassword(user, credential.storedKey()), Optional.empty());
    }
}
