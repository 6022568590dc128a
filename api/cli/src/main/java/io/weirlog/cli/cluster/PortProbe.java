package io.weirlog.cli.cluster;

import com.google.common.net.HostAndPort;
import io.weirlog.tls.TlsKeys;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/// One connection to a port for clients, opened as a client opens it. It carries no login and no data.
final class PortProbe implements AutoCloseable {
    static final Duration STEP_MAX = Duration.ofSeconds(10);

    private static final short API_VERSIONS = 18;
    private static final int CORRELATION_ID = 0x57454952;

    private final HostAndPort address;
    private Socket socket = new Socket();

    PortProbe(HostAndPort address) {
        this.address = address;
    }

    void connect() throws IOException {
        socket.setSoTimeout((int) STEP_MAX.toMillis());
        socket.connect(new InetSocketAddress(address.getHost(), address.getPort()), (int) STEP_MAX.toMillis());
    }

    /// Completes a TLS handshake, and checks that the certificate names the host.
    ///
    /// @param keys empty if the port's authority is unknown; only the certificate's name and dates are checked then
    /// @param protocols the application protocols to offer
    void secure(Optional<TlsKeys> keys, String... protocols) throws IOException {
        var secure = (SSLSocket)
                context(keys).getSocketFactory().createSocket(socket, address.getHost(), address.getPort(), true);
        socket = secure;
        var parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        parameters.setApplicationProtocols(protocols);
        secure.setSSLParameters(parameters);
        secure.startHandshake();
    }

    private static SSLContext context(Optional<TlsKeys> keys) throws SSLException {
        try {
            var context = SSLContext.getInstance("TLS");
            context.init(
                    keys.stream().map(TlsKeys::keyManager).toArray(KeyManager[]::new),
                    new TrustManager[] {
                        keys.<TrustManager>map(TlsKeys::trustManager).orElseGet(AnyAuthority::new)
                    },
                    null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new SSLException("TLS cannot be set up: " + e.getMessage(), e);
        }
    }

    /// Sends version 0 of `ApiVersions`, which every Kafka port answers before a login.
    void askKafka() throws IOException {
        // The length, the API, its version, the correlation id, and an empty client id.
        var request = ByteBuffer.allocate(14)
                .putInt(10)
                .putShort(API_VERSIONS)
                .putShort((short) 0)
                .putInt(CORRELATION_ID)
                .putShort((short) 0);
        socket.getOutputStream().write(request.array());
        var answer = socket.getInputStream().readNBytes(2 * Integer.BYTES);
        if (answer.length < 2 * Integer.BYTES || ByteBuffer.wrap(answer).getInt(Integer.BYTES) != CORRELATION_ID) {
            throw new IOException("the port does not speak Kafka's protocol");
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    /// The JDK adds the check of the host name to a trust manager of this older interface.
    private static final class AnyAuthority implements X509TrustManager {
        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            chain[0].checkValidity();
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            throw new CertificateException("a probe accepts no connections");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
