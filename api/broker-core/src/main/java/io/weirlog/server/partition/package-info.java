/// Access to this broker's partitions, for every protocol. Appends begin at [BatchAppends], reads at [PartitionReads].
///
/// [BrokerMetadataPublisher] opens and drops replicas as the metadata change, and [TopicLookup] resolves topic names.
///
/// After an election, the new leader's high watermark lags until the followers have acknowledged the records that they
/// hold. All records that the former leader acknowledged lie before the start of the new leader epoch. So until the
/// real watermark reaches that start, clients are told the start as the watermark, and a reader between the two waits.
/// No client sees the end of a partition move backwards (KIP-207).
///
/// A reader names the leader epoch of its last record, and gets `TRUNCATED` if the log has lost that record (KIP-320).
/// After an unclean election, the leader may lack that whole epoch, and have records of an earlier one up to the
/// reader's offset. The reader then goes back to the first offset that it read in its last epoch (`epoch_read_from`).
/// Without that field a missing epoch proves nothing, because a tool may commit an offset with an epoch that never had
/// records. `Fetch` and Kafka's clients do not send the field. A queue remembers four epochs and other readers only
/// one, so only a queue goes back by several lost epochs.
@NullMarked
package io.weirlog.server.partition;

import org.jspecify.annotations.NullMarked;
