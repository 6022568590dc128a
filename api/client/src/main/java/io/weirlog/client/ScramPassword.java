package io.weirlog.client;

import io.weirlog.wire.ScramKeys;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/// A password, and the latest key derived from it for each mechanism (RFC 5802 section 5.1). All connections of a
/// client share it, because a derivation for each login would add to the overload that makes logins time out.
/// Thread-safe.
final class ScramPassword {
    private final char[] password;
    private final Map<ScramKeys, Derived> latest = new HashMap<>();

    private static final class Derived {
        final byte[] salt;
        final int iterations;
        final byte[] salted;

        Derived(byte[] salt, int iterations, byte[] salted) {
            this.salt = salt;
            this.iterations = iterations;
            this.salted = salted;
        }
    }

    ScramPassword(char[] password) {
        this.password = password;
    }

    /// Returns the salted password, which the caller must not change. The lock covers the derivation, so that
    /// simultaneous logins wait for one result.
    synchronized byte[] salted(ScramKeys keys, byte[] salt, int iterations) {
        var known = latest.get(keys);
        if (known == null || known.iterations != iterations || !Arrays.equals(known.salt, salt)) {
            known = new Derived(salt, iterations, keys.salted(password, salt, iterations));
            latest.put(keys, known);
        }
        return known.salted;
    }
}
