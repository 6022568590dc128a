package io.weirlog.log;

/// The reason why a transaction marker is not written.
///
/// Each marker carries the number of the transaction that it ends, in Kafka's coordinator epoch field. The number rises
/// throughout the life of the producer id. A marker with a lower number than the last one written here is late: a later
/// transaction has ended.
///
/// As a rule a producer's epoch rises with each transaction (KIP-890): the marker that ends one carries a newer epoch
/// than its batches. So a marker that comes late can never end the transaction after it (P5).
///
/// | Marker's epoch | Transaction | Result |
/// |---|---|---|
/// | newer than the producer's, or the producer is unknown | open or not | written: it fences the older epochs |
/// | the producer's | none open | already written: a repeated marker changes nothing (P4) |
/// | the producer's | open | late: it is of the transaction before |
/// | older | any | late |
///
/// Older Kafka clients keep their epoch over many transactions. For them the number alone decides:
///
/// | Marker's epoch | Number | Result |
/// |---|---|---|
/// | the producer's | above that of the last marker | written, whether a transaction is open or not |
/// | the producer's | that of the last marker | already written |
public sealed interface MarkerResult {
    /// The marker is already in the log, or is not needed there.
    record AlreadyWritten() implements MarkerResult {}

    /// The producer has moved on to a later epoch or transaction.
    record Late(short currentEpoch) implements MarkerResult {}

    /// A later transaction of the producer has ended here.
    record CoordinatorFenced(int currentCoordinatorEpoch) implements MarkerResult {}
}
