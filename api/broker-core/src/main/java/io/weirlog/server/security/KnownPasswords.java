package io.weirlog.server.security;

import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.ScramCredential;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.metadata.access.UserCredentials;
import io.weirlog.wire.ScramKeys;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Supplies the credentials that passwords are checked against. An unknown user gets a fake credential that matches no
/// password, so the work and the responses do not reveal whether a user exists.
final class KnownPasswords {
    /// The Java client's iteration count, used if no real credential can serve as a template.
    private static final int ITERATIONS_USUAL = 16_384;

    private static final int SALT_BYTES_USUAL = 32;

    private final Supplier<AccessImage> access;
    /// The secret for fake credentials of a mechanism that no user has.
    private final byte[] ownSecret = new byte[32];
    private volatile Examples examples = new Examples(AccessImage.EMPTY, Map.of());

    /// Real credentials that serve as templates for fake ones. They are looked up once per change of the access
    /// metadata, because an unused mechanism causes a scan of all users.
    private record Examples(AccessImage image, Map<ScramMechanism, ScramCredential> byMechanism) {
        static Examples in(AccessImage image) {
            var found = new EnumMap<ScramMechanism, ScramCredential>(ScramMechanism.class);
            for (var user : image.users()) {
                user.credentials().forEach(found::putIfAbsent);
                if (found.size() == ScramMechanism.values().length) {
                    break;
                }
            }
            return new Examples(image, found);
        }
    }

    /// @param real whether there is such a user
    record Known(ScramCredential credential, boolean real) {}

    KnownPasswords(Supplier<AccessImage> access) {
        this.access = access;
        new SecureRandom().nextBytes(ownSecret);
    }

    Optional<UserCredentials> user(String name) {
        return access.get().user(name);
    }

    Known find(String user, ScramMechanism mechanism) {
        var image = access.get();
        return image.user(user)
                .flatMap(found -> credential(found, mechanism))
                .map(found -> new Known(found.verifier(), true))
                .orElseGet(() -> new Known(invented(image, user, mechanism), false));
    }

    /// All mechanisms, the user's own first. A plain password is checked by each, so a refusal takes the same work
    /// for every name.
    List<ScramMechanism> mechanisms(String user) {
        var own = access.get().user(user).stream().flatMap(found -> found.credentials().keySet().stream());
        return Stream.concat(own, Arrays.stream(ScramMechanism.values()))
                .distinct()
                .toList();
    }

    /// Returns the refusal of a wrong password. It names only a user that exists: any other name may be a password or
    /// a token in the wrong field.
    LoginRefused refusal(String user) {
        var refused = BrokerAuthenticator.wrongPassword();
        return access.get().user(user).isPresent() ? refused.claiming(user) : refused;
    }

    private Examples examples(AccessImage image) {
        var known = examples;
        if (known.image() != image) {
            known = Examples.in(image);
            examples = known;
        }
        return known;
    }

    private static Optional<ScramCredential> credential(UserCredentials user, ScramMechanism mechanism) {
        return Optional.ofNullable(user.credentials().get(mechanism));
    }

    /// Builds a fake credential. Its salt must be unpredictable, yet the same on every broker and attempt, so it is
    /// derived from a real user's secret key.
    private ScramCredential invented(AccessImage image, String user, ScramMechanism mechanism) {
        var example = Optional.ofNullable(examples(image).byMechanism().get(mechanism));
        var keys = new ScramKeys(mechanism.keyBytes());
        var secret = example.map(found -> found.serverKey().toByteArray()).orElse(ownSecret);
        var random = keys.hmac(secret, "salt of " + user);
        int saltBytes = example.map(found -> found.salt().length()).orElse(SALT_BYTES_USUAL);
        var salt = new byte[saltBytes];
        for (int filled = 0; filled < saltBytes; filled += random.length) {
            System.arraycopy(random, 0, salt, filled, Math.min(random.length, saltBytes - filled));
            random = keys.hmac(secret, random);
        }
        return new ScramCredential(
                SecretBytes.of(salt),
                example.map(ScramCredential::iterations).orElse(ITERATIONS_USUAL),
                SecretBytes.of(Arrays.copyOf(random, mechanism.keyBytes())),
                SecretBytes.of(keys.hmac(secret, "server key of " + user)));
    }
}
