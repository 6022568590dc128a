package io.weirlog.server.peer;

/// One of the connections over which a broker probes another.
enum Lane {
    /// Carries heartbeats, metadata and proposals.
    CONTROL,
    /// Carries forwarded requests, so its probes may wait behind records.
    RELAY,
    /// Carries only probes that are larger than one packet. On a link that drops large packets, such a probe blocks
    /// everything behind it.
    PADDED
}
