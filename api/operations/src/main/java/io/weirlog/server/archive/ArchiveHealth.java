package io.weirlog.server.archive;

import io.weirlog.common.TopicPartition;
import io.weirlog.log.archive.Loss;
import java.util.List;
import java.util.Optional;

/// The health of a partition's archived objects, as one replica's broker sees it.
///
/// @param losses the records that cannot be read from the store, and that this broker has failed to repair
/// @param failure why the last verification did not finish
/// @param retentionFailure why the store has not confirmed the records that this replica wants to delete
/// @param ageMillis the time since the last verification, or since this broker began to lead; 0 on a follower
/// @param verified whether this broker leads, and the age counts from a verification
/// @param givenUpRecords the number of offsets whose loss an operator has accepted
/// @param settled false while a suspected loss or a repair is pending
public record ArchiveHealth(
        TopicPartition partition,
        boolean leads,
        List<Loss> losses,
        Optional<String> failure,
        Optional<String> retentionFailure,
        long ageMillis,
        boolean verified,
        long givenUpRecords,
        boolean settled) {
    public long lostRecords() {
        return losses.stream()
                .mapToLong(loss ->
                        loss.offsets().to().value() - loss.offsets().from().value())
                .sum();
    }
}
