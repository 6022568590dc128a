package io.weirlog.server;

/// The names under which a broker registers its endpoints in the metadata.
public final class ListenerNames {
    /// The gRPC port for clients.
    public static final String CLIENT = "client";
    /// The Kafka port, if the broker has one.
    public static final String KAFKA = "kafka";
    /// The second Kafka port, if the broker has one.
    public static final String KAFKA_EXTERNAL = "kafka-external";
    /// The schema registry's REST port. Brokers report it, but do not register it.
    public static final String SCHEMAS = "schemas";
    /// The port for other nodes.
    public static final String INTERNAL = "internal";

    private ListenerNames() {}
}
