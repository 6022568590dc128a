package io.weirlog.kafka;

import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.security.Authenticator;

/// For ports at which nobody can log in.
enum NoLogins implements Authenticator {
    NONE;

    @Override
    public ScramExchange scram(ScramMechanism mechanism) {
        throw new AssertionError("a login");
    }

    @Override
    public Login password(String user, char[] password) {
        throw new AssertionError("a login");
    }

    @Override
    public Login token(String bearer) {
        throw new AssertionError("a login");
    }

    @Override
    public ClientIdentity recognize(ClientIdentity client) {
        return client;
    }
}
