package io.weirlog.metadata.access;

import java.util.List;

/// The names of the cluster's internal topics.
public final class ReservedTopics {
    public static final String OFFSETS = "__offsets";
    public static final String TRANSACTIONS = "__transactions";
    public static final String QUEUES = "__queues";
    public static final String DELAYED = "__delayed";
    public static final String SCHEMAS = "__schemas";
    public static final List<String> ALL = List.of(OFFSETS, TRANSACTIONS, QUEUES, DELAYED, SCHEMAS);
    /// The names that the metadata's rules treat as internal at every feature level. Voters of version 0.3.0 treat
    /// [#SCHEMAS] as a client's topic, and all voters must decide alike.
    public static final List<String> AT_EVERY_LEVEL = List.of(OFFSETS, TRANSACTIONS, QUEUES, DELAYED);

    private ReservedTopics() {}

    public static boolean contains(String topic) {
        return ALL.contains(topic);
    }
}
