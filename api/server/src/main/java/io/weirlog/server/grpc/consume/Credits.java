package io.weirlog.server.grpc.consume;

import io.grpc.Status;
import io.weirlog.v1.Credit;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.util.Optional;

/// Tracks how many more records and bytes a consumer allows the broker to send.
///
/// A client that returns the credit of each message would get ever smaller messages, because they split at the ends of
/// batches and never merge. TCP calls this the silly window syndrome. So credit that was used up can *gather* until it
/// is an eighth of the largest so far, or until the stream stops waiting.
final class Credits {
    /// The maximum credit. No client can use this much, so a larger total is a client error.
    static final long MAX = 1L << 50;

    private static final int GATHERED_DIVISOR = 8;

    private final boolean gathers;
    private long records;
    private long bytes;
    private long recordsLargest;
    private long bytesLargest;
    private boolean wasUsedUp;

    Credits(boolean gathers) {
        this.gathers = gathers;
    }

    boolean open() {
        return records > 0 && bytes > 0 && !wasUsedUp;
    }

    /// Whether there is credit that [#stopGathering] would open.
    boolean isGathering() {
        return records > 0 && bytes > 0 && wasUsedUp;
    }

    void stopGathering() {
        wasUsedUp = false;
    }

    /// The most records that the next message may take.
    int recordsMax() {
        return (int) Math.min(records, Integer.MAX_VALUE);
    }

    int bytesMax() {
        return (int) Math.min(bytes, Integer.MAX_VALUE);
    }

    void take(long sentRecords, long sentBytes) {
        records -= sentRecords;
        bytes -= sentBytes;
        wasUsedUp = gathers && (records <= 0 || bytes <= 0);
    }

    /// Adds the client's grant. Returns a problem and adds nothing if the grant is negative or too large.
    Optional<Problem> grant(Credit credit) {
        if (credit.getRecords() < 0 || credit.getBytes() < 0) {
            return Optional.of(problem(
                    "a credit is negative: " + credit.getRecords() + " records, " + credit.getBytes() + " bytes"));
        }
        if (credit.getRecords() > MAX
                || credit.getBytes() > MAX
                || records + credit.getRecords() > MAX
                || bytes + credit.getBytes() > MAX) {
            return Optional.of(problem("the credit adds up to more than " + MAX));
        }
        records += credit.getRecords();
        bytes += credit.getBytes();
        recordsLargest = Math.max(recordsLargest, records);
        bytesLargest = Math.max(bytesLargest, bytes);
        wasUsedUp &= records < recordsLargest / GATHERED_DIVISOR || bytes < bytesLargest / GATHERED_DIVISOR;
        return Optional.empty();
    }

    private static Problem problem(String message) {
        return Problems.problem(Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_CREDIT_EXCEEDED, message);
    }
}
