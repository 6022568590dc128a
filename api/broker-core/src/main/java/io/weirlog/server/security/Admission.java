package io.weirlog.server.security;

import io.weirlog.v1.Problem;

/// The outcome of the login of an HTTP request, which is checked before the request gets memory or a permit.
public sealed interface Admission {
    /// The node demands no login, so all clients count alike.
    record Open() implements Admission {}

    record User(String name) implements Admission {}

    /// The client has no login, but a rule for everybody lets it in.
    record Anonymous() implements Admission {}

    record Refused(Problem problem) implements Admission {}
}
