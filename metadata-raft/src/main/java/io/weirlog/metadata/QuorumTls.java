package io.weirlog.metadata;

import java.util.List;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/// The mutual TLS settings for connections between voters. Both managers are consulted on every handshake, so their
/// certificates may change at run time.
///
/// @param own provides this voter's certificate and key
/// @param trust verifies the certificates of other voters
/// @param protocols the enabled TLS versions, by their JDK names
/// @param outgoing whether this voter connects with TLS; its own port accepts TLS in any case
/// @param admission decides whether that port also accepts plain text
public record QuorumTls(
        X509ExtendedKeyManager own,
        X509ExtendedTrustManager trust,
        List<String> protocols,
        boolean outgoing,
        PortAdmission admission) {
    public QuorumTls {
        protocols = List.copyOf(protocols);
    }
}
