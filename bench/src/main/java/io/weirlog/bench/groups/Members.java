package io.weirlog.bench.groups;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;

/// Makes members of consumer groups of one topic.
interface Members extends AutoCloseable {
    /// A member's settings for joining a group.
    ///
    /// @param instance the instance id of a static member, or empty for a dynamic one
    record Joining(String group, String instance, String topic, Duration session) {}

    /// A member that reads from the ends of its partitions on.
    interface Member extends AutoCloseable {
        /// Stops the member. Only a dynamic member leaves its group.
        @Override
        void close();
    }

    /// Receives a member's events. Calls may come from any thread, but are sequential for each member.
    interface Listener {
        void assigned(Collection<Integer> partitions);

        void lost(Collection<Integer> partitions);

        /// @param stampNanos the send time stored in the record
        void received(int partition, long stampNanos);

        void failed(String why);
    }

    Member join(Joining joining, Listener listener);

    @Override
    void close();

    static byte[] stamp(long nanos) {
        return ByteBuffer.allocate(Long.BYTES).putLong(nanos).array();
    }

    static long stamp(ByteBuffer value) {
        return value.getLong();
    }

    /// @param name the contender: `kafka`, or any other name for Weirlog
    /// @param addresses the cluster's bootstrap addresses
    static Members of(String name, String addresses) {
        return name.equals(Groups.KAFKA) ? new KafkaMembers(addresses) : new WeirlogMembers(addresses);
    }
}
