package io.weirlog.bench.failover;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weirlog.bench.cluster.ClusterFolder;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.utils.Utils;

/// Asks one node for its metadata. The connection stays open, because handshakes would load the node. Thread-safe.
final class KafkaConnection implements AutoCloseable {
    private static final short METADATA_VERSION = 12;
    private static final short SASL_VERSION = 1;
    private static final int ANSWER_MILLIS_MAX = 10_000;

    private final String address;
    private final String token;
    private final SocketFactory sockets;
    private volatile Socket socket = new Socket();

    KafkaConnection(String address, ClusterFolder folder) throws IOException {
        this.address = address;
        this.token = folder.token();
        try (var file = Files.newInputStream(folder.authority())) {
            var store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(file));
            var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            var context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            sockets = context.getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    synchronized MetadataResponse metadata() throws IOException {
        var request = MetadataRequest.Builder.allTopics().build(METADATA_VERSION);
        try {
            return (MetadataResponse) call(request);
        } catch (IOException _) {
            connect();
            return (MetadataResponse) call(request);
        }
    }

    private void connect() throws IOException {
        socket.close();
        socket = sockets.createSocket();
        socket.connect(new InetSocketAddress(Utils.getHost(address), Utils.getPort(address)), ANSWER_MILLIS_MAX);
        socket.setSoTimeout(ANSWER_MILLIS_MAX);
        call(new SaslHandshakeRequest(new SaslHandshakeRequestData().setMechanism("PLAIN"), SASL_VERSION));
        var login = ("\0" + ClusterFolder.USER + "\0" + token).getBytes(UTF_8);
        call(new SaslAuthenticateRequest(new SaslAuthenticateRequestData().setAuthBytes(login), SASL_VERSION));
    }

    private AbstractResponse call(AbstractRequest request) throws IOException {
        var header = new RequestHeader(request.apiKey(), request.version(), "operator", 1);
        var body = request.serializeWithHeader(header);
        var frame = ByteBuffer.allocate(Integer.BYTES + body.remaining());
        frame.putInt(body.remaining()).put(body);
        try {
            socket.getOutputStream().write(frame.array());
            var input = new DataInputStream(socket.getInputStream());
            var response = new byte[input.readInt()];
            input.readFully(response);
            return AbstractResponse.parseResponse(ByteBuffer.wrap(response), header);
        } catch (IOException e) {
            // A late answer must not be taken for that of the next request.
            socket.close();
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
