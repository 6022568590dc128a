package io.weirlog.kafka.auth;

import io.weirlog.server.config.ListenerConfig;
import io.weirlog.server.listener.ClientPort.SetupException;
import io.weirlog.server.security.Authenticator;
import io.weirlog.server.security.LoginRefused;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.apache.kafka.common.security.kerberos.KerberosShortNamer;
import org.ietf.jgss.GSSContext;
import org.ietf.jgss.GSSCredential;
import org.ietf.jgss.GSSException;
import org.ietf.jgss.GSSManager;
import org.ietf.jgss.Oid;

/// A listener's Kerberos identity. The keytab alone validates tickets, so the broker never contacts the KDC.
final class KerberosService {
    /// The identifiers of Kerberos 5 and of its principal names (RFC 1964).
    private static final String MECHANISM = "1.2.840.113554.1.2.2";

    private static final String NAME_TYPE = MECHANISM + ".1";

    private final GSSManager manager = GSSManager.getInstance();
    private final Authenticator authenticator;
    private final KerberosShortNamer names;
    private final GSSCredential credential;

    KerberosService(ListenerConfig.Kerberos config, Authenticator authenticator) throws SetupException {
        this.authenticator = authenticator;
        try {
            var principal = new KerberosPrincipal(config.principal());
            var keytab = KeyTab.getInstance(principal, config.keytab().toFile());
            if (keytab.getKeys(principal).length == 0) {
                throw new SetupException(
                        "the keytab " + config.keytab() + " cannot be read, or has no key for " + principal);
            }
            names = KerberosShortNamer.fromUnparsedRules(principal.getRealm(), config.rules());
            credential = Subject.callAs(
                    new Subject(true, Set.of(principal), Set.of(), Set.of(keytab)),
                    () -> manager.createCredential(
                            manager.createName(config.principal(), new Oid(NAME_TYPE)),
                            GSSCredential.INDEFINITE_LIFETIME,
                            new Oid(MECHANISM),
                            GSSCredential.ACCEPT_ONLY));
        } catch (IllegalArgumentException | CompletionException e) {
            throw new SetupException("Kerberos", e);
        }
    }

    GSSContext newContext() throws GSSException {
        return manager.createContext(credential);
    }

    String user(String principal) throws LoginRefused {
        String user;
        try {
            user = names.shortName(KerberosName.parse(principal));
        } catch (IOException | IllegalArgumentException noRuleFits) {
            user = "";
        }
        if (user.isEmpty()) {
            throw new LoginRefused("the principal " + principal + " maps to no user (the listener's kerberos.rules)");
        }
        authenticator.checkName(user);
        return user;
    }
}
