package io.weirlog.server.partition;

import io.weirlog.log.BatchCheckResult;

/// Why a batch was turned away before it reached its partition.
public sealed interface BatchRefusal {
    /// The bytes are not a valid batch, or not one that the topic's settings allow: the verdict's reason says which.
    record InvalidBatch(BatchCheckResult.Invalid verdict) implements BatchRefusal {}

    /// The batch belongs to a transaction and the append names none, or the other way round.
    record Transactional() implements BatchRefusal {}

    /// The topic is the cluster's own.
    record InternalTopic() implements BatchRefusal {}

    /// The metadata have no such partition, or not any more.
    record UnknownPartition() implements BatchRefusal {}

    /// There may be room a little later.
    sealed interface NoMemory extends BatchRefusal {}

    /// The node has no memory for requests left (`request.memory.bytes`).
    record NodeMemoryFull() implements NoMemory {}

    /// The clients at the peer's address hold all that one address may (`request.memory.percent.per.address`).
    record AddressMemoryFull() implements NoMemory {}

    /// The disk under the partition has no more than `disk.reserve` left.
    record DiskFull(long reserveBytes) implements BatchRefusal {}

    /// The broker failed on it; the broker's log says how.
    record Failed() implements BatchRefusal {}
}
