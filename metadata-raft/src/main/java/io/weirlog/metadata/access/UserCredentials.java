package io.weirlog.metadata.access;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/// A user who logs in with a password.
///
/// @param credentials at least one, in the order of the mechanisms
public record UserCredentials(String user, Map<ScramMechanism, ScramCredential> credentials) implements AccessEntry {
    public UserCredentials {
        var sorted = new EnumMap<ScramMechanism, ScramCredential>(ScramMechanism.class);
        sorted.putAll(credentials);
        credentials = Collections.unmodifiableMap(sorted);
    }

    /// Returns the user with only each [ScramCredential#verifier].
    public UserCredentials verifiers() {
        return map(ScramCredential::verifier);
    }

    public UserCredentials map(UnaryOperator<ScramCredential> change) {
        var changed = new EnumMap<ScramMechanism, ScramCredential>(ScramMechanism.class);
        credentials.forEach((mechanism, credential) -> changed.put(mechanism, change.apply(credential)));
        return new UserCredentials(user, changed);
    }
}
