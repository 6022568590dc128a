package io.weirlog.coordinator.delay;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicPartition;
import java.util.OptionalLong;

/// Records that are due together in one partition. They fit one batch, and pass all steps without being decoded.
/// The stored format calls them a parcel.
///
/// @param dueMillis on the wall clock
/// @param postponements how often the parcel was due while its partition could not take it
public record DelayedBatch(Address address, long dueMillis, int postponements, Content content) {
    /// @param topic the name, which quotas need even after the topic is deleted
    /// @param metadataIndex an index at which the topic existed. Only later metadata can show that it is deleted.
    /// @param generation that of the topic's config `mirror` at the put. A later one makes the parcel void
    public record Address(TopicPartition partition, String topic, long metadataIndex, int generation) {
        public Address(TopicPartition partition, String topic, long metadataIndex) {
            this(partition, topic, metadataIndex, 0);
        }
    }

    /// @param batchBytes an upper bound of the records' size in a batch, without its header
    /// @param keyless whether any record lacks a key
    /// @param id names these records in all steps and backups; absent until they are read from their first step
    public record Content(ByteString records, int count, int batchBytes, boolean keyless, OptionalLong id) {
        public Content(ByteString records, int count, int batchBytes, boolean keyless) {
            this(records, count, batchBytes, keyless, OptionalLong.empty());
        }
    }

    DelayedBatch postponed() {
        return new DelayedBatch(address, dueMillis, postponements + 1, content);
    }
}
