package io.weirlog.kafka.auth;

import com.google.protobuf.ByteString;
import io.weirlog.server.request.ClientIdentity.Principal;
import io.weirlog.server.request.LoginMethod;
import io.weirlog.server.security.Authenticator.Login;
import io.weirlog.server.security.LoginRefused;
import java.util.Optional;
import org.ietf.jgss.GSSContext;
import org.ietf.jgss.GSSException;
import org.ietf.jgss.MessageProp;
import org.jspecify.annotations.Nullable;

/// One login by GSSAPI (RFC 4752). As in Kafka, Kerberos protects only the login, and TLS the traffic.
///
/// ```
/// client                          broker
/// ticket                          its own proof, if the client asks for one
/// nothing, after such a proof     the security layers that it offers
/// the chosen layer and authzid
/// ```
final class KerberosExchange implements SaslExchange {
    private static final byte NO_SECURITY_LAYER = 1;
    private static final int LAYER_BYTES = 4;

    private final KerberosService service;
    private @Nullable GSSContext context;
    private boolean offered;

    KerberosExchange(KerberosService service) {
        this.service = service;
    }

    @Override
    public Step answer(byte[] message) throws LoginRefused {
        try {
            if (context == null) {
                context = service.newContext();
            }
            return offered
                    ? finish(context, message)
                    : new Step(ByteString.copyFrom(challenge(context, message)), Optional.empty());
        } catch (GSSException | RuntimeException e) {
            // The JDK's parser throws unchecked exceptions for some malformed tokens.
            throw new LoginRefused("the Kerberos ticket is not valid for this listener: " + e.getMessage());
        }
    }

    private byte[] challenge(GSSContext gss, byte[] message) throws GSSException {
        var proof = gss.isEstablished() ? null : gss.acceptSecContext(message, 0, message.length);
        if (proof != null && proof.length > 0) {
            return proof;
        }
        var offer = gss.wrap(new byte[] {NO_SECURITY_LAYER, 0, 0, 0}, 0, LAYER_BYTES, new MessageProp(0, false));
        offered = true;
        return offer;
    }

    private Step finish(GSSContext gss, byte[] message) throws GSSException, LoginRefused {
        var choice = gss.unwrap(message, 0, message.length, new MessageProp(0, false));
        var principal = gss.getSrcName().toString();
        gss.dispose();
        if (choice.length < LAYER_BYTES || choice[0] != NO_SECURITY_LAYER) {
            throw new LoginRefused("Kerberos security layers are not supported: use TLS");
        }
        // The authzid is ignored: the ticket alone names the user.
        var login = new Login(new Principal.User(service.user(principal), LoginMethod.KERBEROS), Optional.empty());
        return SaslExchange.done(new Proof(login, _ -> Optional.empty(), () -> false));
    }

    @Override
    public boolean answersLastMessage() {
        return false;
    }
}
