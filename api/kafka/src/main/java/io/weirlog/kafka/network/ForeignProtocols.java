package io.weirlog.kafka.network;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Names those who come to the port without speaking Kafka's protocol.
///
/// A request begins with its length. What other protocols begin with would be a length beyond every bound.
final class ForeignProtocols {
    private static final int TLS_HANDSHAKE = 0x1603;
    private static final List<String> HTTP_METHODS =
            List.of("GET ", "POST", "HEAD", "PUT ", "DELE", "OPTI", "PATC", "CONN");
    private static final String GRPC = "PRI ";

    private ForeignProtocols() {}

    /// What sends these four bytes in the place of a length.
    static String describe(int length, int lengthMax) {
        if (length >>> 16 == TLS_HANDSHAKE) {
            return "it speaks TLS, but tls.mode is off here";
        }
        var text = new String(ByteBuffer.allocate(Integer.BYTES).putInt(length).array(), StandardCharsets.ISO_8859_1);
        if (text.equals(GRPC)) {
            return "it speaks gRPC, or other HTTP/2: that is served at client.port";
        }
        if (HTTP_METHODS.contains(text)) {
            return "it speaks HTTP: that is served at http.port";
        }
        return length > lengthMax
                ? "it announces a request of " + length + " bytes, more than max.request.bytes, " + lengthMax
                : "it announces a request of " + length + " bytes, too few for any";
    }
}
