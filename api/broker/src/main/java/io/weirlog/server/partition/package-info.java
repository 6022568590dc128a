/// Access to this broker's partitions, for every protocol. Appends begin at [BatchAppends], reads at [PartitionReads].
///
/// [BrokerMetadataPublisher] opens and drops replicas as the metadata change, and [TopicLookup] resolves topic names.
@NullMarked
package io.weirlog.server.partition;

import org.jspecify.annotations.NullMarked;
