package io.weirlog.replication.append;

import io.weirlog.common.Offset;

/// The result of appending a transaction marker. The first four are final and committed: no leader change undoes them.
public sealed interface MarkerAppendResult {
    record Written(Offset offset) implements MarkerAppendResult {}

    record AlreadyWritten() implements MarkerAppendResult {}

    /// The producer is further than the marker: it changes nothing any more.
    record Late(short currentEpoch) implements MarkerAppendResult {}

    /// A later transaction of the producer has ended here, so that this one has, too.
    record CoordinatorFenced(int currentCoordinatorEpoch) implements MarkerAppendResult {}

    /// Another broker leads the partition, or none.
    record NotLeader() implements MarkerAppendResult {}

    /// It may be written: ask again.
    record Unknown() implements MarkerAppendResult {}

    /// It is not written, and may be a little later.
    record Failed(String why) implements MarkerAppendResult {}
}
