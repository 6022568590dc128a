package io.weirlog.client;

import io.weirlog.v1.Credit;
import java.util.Optional;

/// Tracks the flow-control credit: the records and bytes that the broker may send ahead of the polls. Pure.
///
/// A new stream grants the whole window. Used credit is returned once it reaches half the window, which keeps credit
/// messages rare. The broker cannot stall on a smaller remainder, because it then still has more than half.
final class CreditWindow {
    private long records;
    private long bytes;
    private long returnedRecords;
    private long returnedBytes;

    CreditWindow(long records, long bytes) {
        this.records = records;
        this.bytes = bytes;
    }

    /// The first credit of a new stream.
    Credit open() {
        returnedRecords = 0;
        returnedBytes = 0;
        return Credit.newBuilder().setRecords(records).setBytes(bytes).build();
    }

    /// Changes the window. Granted credit cannot be withdrawn, so a smaller window keeps back used credit.
    void resize(long newRecords, long newBytes) {
        done(newRecords - records, newBytes - bytes);
        records = newRecords;
        bytes = newBytes;
    }

    /// Resizes the window to one of so many equal shares of a buffer.
    void share(long allRecords, long allBytes, long shares) {
        resize(Math.max(1, allRecords / shares), Math.max(1, allBytes / shares));
    }

    /// Records that a message which used this much credit has been consumed.
    void done(long takenRecords, long takenBytes) {
        returnedRecords += takenRecords;
        returnedBytes += takenBytes;
    }

    /// Returns the credit to send, or empty if less than half the window has been consumed.
    Optional<Credit> replenish() {
        if (2 * returnedRecords < records && 2 * returnedBytes < bytes) {
            return Optional.empty();
        }
        var credit = Credit.newBuilder()
                .setRecords(Math.max(0, returnedRecords))
                .setBytes(Math.max(0, returnedBytes))
                .build();
        done(-credit.getRecords(), -credit.getBytes());
        return Optional.of(credit);
    }
}
