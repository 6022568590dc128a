package io.weirlog.server;

import io.weirlog.metadata.access.ReservedTopics;
import io.weirlog.wire.MirrorMark;

/// The topics that hold the cluster's own state. Clients may only read them.
public final class InternalTopics {
    /// The state and committed offsets of consumer groups.
    public static final String OFFSETS = ReservedTopics.OFFSETS;

    /// The state of transactional producers.
    public static final String TRANSACTIONS = ReservedTopics.TRANSACTIONS;

    /// The state of queues.
    public static final String QUEUES = ReservedTopics.QUEUES;

    /// Delayed records that are not due yet.
    public static final String DELAYED = ReservedTopics.DELAYED;

    /// The state of the schema registry.
    public static final String SCHEMAS = ReservedTopics.SCHEMAS;

    private InternalTopics() {}

    public static boolean isInternal(String topic) {
        return ReservedTopics.contains(topic);
    }

    /// Includes the mirror's state. That is internal to clients, but `weirlog mirror` creates and writes it.
    public static boolean isReadOnly(String topic) {
        return isInternal(topic) || topic.equals(MirrorMark.STATE_TOPIC);
    }
}
