package io.weirlog.server.tls;

import io.weirlog.server.config.IdentityPattern;
import io.weirlog.tls.TlsFailure;
import io.weirlog.tls.TlsKeys;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/// Trusts nodes of this cluster: their certificates are signed by its authority and marked as a node's.
final class NodeTrust {
    private NodeTrust() {}

    /// Returns the trust manager for a port, which reports failed handshakes itself.
    static X509ExtendedTrustManager incoming(TlsKeys keys, List<IdentityPattern> nodes) {
        return keys.trustManager(certificate -> objection(certificate, nodes));
    }

    /// Also reports each server that it refuses, because nothing else shows why an outgoing connection failed.
    ///
    /// @param port the name of the other side's port, for the log
    static X509ExtendedTrustManager outgoing(
            String port, TlsKeys keys, List<IdentityPattern> nodes, RefusedConnections refusals) {
        return new ReportingTrustManager(port, incoming(keys, nodes), refusals);
    }

    static Optional<String> objection(X509Certificate certificate, List<IdentityPattern> nodes) {
        return nodes.stream().anyMatch(pattern -> pattern.matches(certificate))
                ? Optional.empty()
                : Optional.of("is not a node's: it has none of the names in tls.node.identity " + nodes);
    }

    private static final class ReportingTrustManager extends X509ExtendedTrustManager {
        private final String port;
        private final X509ExtendedTrustManager inner;
        private final RefusedConnections refusals;

        ReportingTrustManager(String port, X509ExtendedTrustManager inner, RefusedConnections refusals) {
            this.port = port;
            this.inner = inner;
            this.refusals = refusals;
        }

        @FunctionalInterface
        private interface Check {
            void run() throws CertificateException;
        }

        private void check(X509Certificate[] chain, String peer, Check check) throws CertificateException {
            try {
                check.run();
            } catch (CertificateException e) {
                var failure = TlsFailure.of(e)
                        .orElseGet(() -> new TlsFailure(TlsFailure.Kind.OTHER, String.valueOf(e.getMessage())));
                refusals.tell(
                        port, peer.isEmpty() ? String.valueOf(chain[0].getSubjectX500Principal()) : peer, failure);
                throw e;
            }
        }

        private static String peer(SSLEngine engine) {
            return engine.getPeerHost() == null ? "" : engine.getPeerHost();
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            inner.checkClientTrusted(chain, authType, engine);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            check(chain, peer(engine), () -> inner.checkServerTrusted(chain, authType, engine));
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            inner.checkClientTrusted(chain, authType, socket);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            check(chain, "", () -> inner.checkServerTrusted(chain, authType, socket));
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            inner.checkClientTrusted(chain, authType);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            check(chain, "", () -> inner.checkServerTrusted(chain, authType));
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return inner.getAcceptedIssuers();
        }
    }
}
