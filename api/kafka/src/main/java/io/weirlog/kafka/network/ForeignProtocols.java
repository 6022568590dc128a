package io.weirlog.kafka.network;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Recognises clients that speak another protocol than Kafka's.
///
/// A request begins with its length. The first bytes of other protocols would be a length beyond every limit.
final class ForeignProtocols {
    private static final int TLS_HANDSHAKE = 0x1603;
    private static final List<String> HTTP_METHODS =
            List.of("GET ", "POST", "HEAD", "PUT ", "DELE", "OPTI", "PATC", "CONN");
    private static final String GRPC = "PRI ";

    private ForeignProtocols() {}

    /// Explains an invalid length, for the log.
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
                : "it announces a request of " + length + " bytes, less than a request header";
    }
}
