package io.weirlog.kafka.auth;

import io.weirlog.server.config.AuthMode;
import io.weirlog.server.config.ListenerConfig;
import io.weirlog.server.config.ListenerConfig.Logins;
import io.weirlog.server.listener.ClientPort.SetupException;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.LoginMethod;
import io.weirlog.server.security.Authenticator;
import io.weirlog.server.security.LoginRefused;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The logins that one listener accepts.
public final class LoginPolicy {
    public static final LoginPolicy OF_NODE = new LoginPolicy(new Logins.OfNode(), Optional.empty());

    private final Logins logins;
    private final Optional<KerberosService> kerberos;

    private LoginPolicy(Logins logins, Optional<KerberosService> kerberos) {
        this.logins = logins;
        this.kerberos = kerberos;
    }

    public static LoginPolicy of(ListenerConfig listener, Authenticator authenticator) throws SetupException {
        var logins = listener.logins();
        if (logins instanceof Logins.AsUser(var user)) {
            try {
                authenticator.checkName(user);
            } catch (LoginRefused e) {
                throw new SetupException("user", e);
            }
        }
        return logins instanceof Logins.Required(var _, var kerberos) && kerberos.isPresent()
                ? new LoginPolicy(logins, Optional.of(new KerberosService(kerberos.get(), authenticator)))
                : new LoginPolicy(logins, Optional.empty());
    }

    /// Returns `ON` if clients must log in. The authorizer follows the node's mode in any case.
    public AuthMode mode(AuthMode ofNode) {
        return switch (logins) {
            case Logins.OfNode _ -> ofNode;
            case Logins.AsUser _ -> AuthMode.OFF;
            case Logins.Required _ -> AuthMode.ON;
        };
    }

    /// Returns the identity of a new connection.
    public ClientIdentity identify(ClientIdentity anonymous) {
        return logins instanceof Logins.AsUser(var user)
                ? anonymous.provedToBe(new ClientIdentity.Principal.User(user, LoginMethod.LISTENER))
                : anonymous;
    }

    boolean acceptsCertificates() {
        return logins instanceof Logins.OfNode
                || (logins instanceof Logins.Required required
                        && required.mechanisms().isEmpty());
    }

    /// Returns the reason why a client without a login is disconnected.
    String requirement() {
        return logins instanceof Logins.Required(var names, var _)
                ? "its listener requires " + (names.isEmpty() ? "a certificate" : "SASL with one of " + names)
                : "auth.mode is on, so clients need a security.protocol with SASL";
    }

    List<SaslMechanism> offered(boolean tls) {
        return Stream.of(SaslMechanism.values())
                .filter(one -> switch (logins) {
                    // PLAIN sends the password, so it needs TLS unless the listener lists it.
                    case Logins.OfNode _ -> one != SaslMechanism.GSSAPI && (tls || one != SaslMechanism.PLAIN);
                    case Logins.AsUser _ -> false;
                    case Logins.Required required -> required.mechanisms().contains(one.wireName());
                })
                .toList();
    }

    SaslExchange beginKerberos() {
        return new KerberosExchange(kerberos.orElseThrow());
    }
}
