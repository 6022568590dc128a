package io.weirlog.kafka.network;

import io.weirlog.server.config.NodeConfig;

/// The largest requests that the port reads. It can refuse a larger one only by closing the connection, and producers
/// answer that by sending it again. So Produce requests may be as large as at Kafka, if the memory allows it.
///
/// @param bytesMax the limit for all requests except Produce
/// @param produceBytesMax at least `bytesMax`
public record RequestSizes(int bytesMax, int produceBytesMax) {
    /// The default of Kafka's `socket.request.max.bytes`.
    private static final int KAFKA_BYTES_MAX = 100 << 20;

    public static RequestSizes of(NodeConfig.Limits limits) {
        // The port has twice this memory for each address, so one request leaves room for the client's others.
        var affordable = (int) Math.min(KAFKA_BYTES_MAX, limits.requestMemoryBytesPerAddress());
        return new RequestSizes(limits.maxRequestBytes(), Math.max(limits.maxRequestBytes(), affordable));
    }
}
