package io.weirlog.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.weirlog.server.tls.DevelopmentCa;
import java.io.IOException;
import java.util.Map;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeResponse;

/// Logs clients in.
final class Logged {
    private Logged() {}

    /// For Kafka's own clients.
    static Map<String, Object> scram(String mechanism, String user, String password) {
        return Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(user, password));
    }

    /// For Kafka's own clients: TLS with a new certificate of the authority.
    static Map<String, Object> certificate(DevelopmentCa authority, String commonName, DevelopmentCa.Validity valid) {
        var own = authority.client(commonName, valid);
        return Map.of(
                "security.protocol",
                "SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.certificates",
                authority.certificatePem(),
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.certificate.chain",
                own.certificatePem(),
                "ssl.keystore.key",
                own.keyPem());
    }

    /// For gRPC stubs.
    static Channel withToken(Channel channel, String token) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    static SaslHandshakeResponse handshake(Wire client, int version, String mechanism) throws IOException {
        return (SaslHandshakeResponse)
                client.ask(ApiKeys.SASL_HANDSHAKE, version, new SaslHandshakeRequestData().setMechanism(mechanism));
    }

    /// The only message of OAUTHBEARER.
    static byte[] bearer(String token) {
        return ("n,,\u0001auth=Bearer " + token + "\u0001\u0001").getBytes(UTF_8);
    }

    static SaslAuthenticateResponse send(Wire client, int version, byte[] message) throws IOException {
        return (SaslAuthenticateResponse)
                client.ask(ApiKeys.SASL_AUTHENTICATE, version, new SaslAuthenticateRequestData().setAuthBytes(message));
    }

    static SaslAuthenticateResponse in(Wire client, String token) throws IOException {
        handshake(client, 1, "OAUTHBEARER");
        return send(client, 2, bearer(token));
    }
}
