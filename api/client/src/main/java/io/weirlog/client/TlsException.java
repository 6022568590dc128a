package io.weirlog.client;

import io.weirlog.v1.Problem;
import org.jspecify.annotations.Nullable;

/// Thrown when a TLS connection to a broker cannot be established. The message names the cause: a certificate is
/// expired, untrusted, missing or for another host, or one side does not use TLS. No request was sent.
public final class TlsException extends WeirlogException {
    private static final long serialVersionUID = 1;

    /// The key in [#metadata] that identifies the cause.
    static final String CAUSE_KEY = "tls_failure";

    TlsException(Problem problem, @Nullable Throwable cause) {
        super(problem.getMessage(), problem, null, cause);
    }

    static boolean isOne(Problem problem) {
        return problem.containsMetadata(CAUSE_KEY);
    }
}
