package io.weirlog.server.archive;

import io.weirlog.common.TopicPartition;
import io.weirlog.log.archive.Loss;
import java.util.List;
import java.util.Optional;

/// What one replica's broker knows about the objects of a partition.
///
/// @param losses the records that cannot be read from the store, and that this broker has failed to repair
/// @param failure why the last verification did not finish
/// @param retentionFailure why the store has not confirmed the records that this replica wants to delete
/// @param ageMillis since the last verification, or since this broker began to lead; 0 on a follower
/// @param givenUpRecords the offsets in gaps
/// @param settled false while a doubt or a repair is open
public record ArchiveHealth(
        TopicPartition partition,
        boolean leads,
        List<Loss> losses,
        Optional<String> failure,
        Optional<String> retentionFailure,
        long ageMillis,
        long givenUpRecords,
        boolean settled) {
    public long lostRecords() {
        return losses.stream()
                .mapToLong(loss ->
                        loss.offsets().to().value() - loss.offsets().from().value())
                .sum();
    }
}
