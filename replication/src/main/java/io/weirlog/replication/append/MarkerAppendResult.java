package io.weirlog.replication.append;

import io.weirlog.common.Offset;

/// The result of appending a transaction marker. The first four are final and committed: no leader change undoes them.
public sealed interface MarkerAppendResult {
    record Written(Offset offset) implements MarkerAppendResult {}

    record AlreadyWritten() implements MarkerAppendResult {}

    /// The producer's epoch has moved past the marker, so the marker has no effect.
    record Late(short currentEpoch) implements MarkerAppendResult {}

    /// A later transaction of the producer has ended here, so that this one has, too.
    record CoordinatorFenced(int currentCoordinatorEpoch) implements MarkerAppendResult {}

    /// Another broker leads the partition, or none.
    record NotLeader() implements MarkerAppendResult {}

    /// The marker may or may not be written. The caller should retry.
    record Unknown() implements MarkerAppendResult {}

    /// The marker was not written. A later retry may succeed.
    record Failed(String why) implements MarkerAppendResult {}
}
