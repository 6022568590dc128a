package io.weirlog.cli.record;

import io.weirlog.cli.support.Quantities;
import io.weirlog.client.Acknowledgement;
import io.weirlog.client.SendCallback;
import io.weirlog.client.WeirlogException;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.ErrorReason;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Counts acknowledged and failed records.
public final class SendTally implements SendCallback {
    private static final String REASON_PREFIX = "ERROR_REASON_";

    private final Map<String, Long> failedByReason = new TreeMap<>();
    private final StoredLines lines = new StoredLines();
    private long handed;
    private long acknowledged;
    private long failed;
    private long failedUnknown;
    private Optional<String> firstFailure = Optional.empty();

    /// Another record is about to be sent.
    public synchronized void handing() {
        handed++;
    }

    /// Undoes [#handing] when the producer was already closed.
    synchronized void notHanded() {
        handed--;
    }

    /// Returns a callback that also remembers the record's lines.
    SendCallback of(StoredLines.Span span) {
        return new SendCallback() {
            @Override
            public void onAcknowledged(Acknowledgement acknowledgement) {
                lines.stored(span);
                SendTally.this.onAcknowledged(acknowledgement);
            }

            @Override
            public void onFailed(WeirlogException failure) {
                lines.failed(span);
                SendTally.this.onFailed(failure);
            }
        };
    }

    @Override
    public synchronized void onAcknowledged(Acknowledgement acknowledgement) {
        acknowledged++;
    }

    @Override
    public synchronized void onFailed(WeirlogException failure) {
        failed++;
        failedByReason.merge(reason(failure), 1L, Long::sum);
        if (failure.outcome().equals(Optional.of(AppendOutcome.APPEND_OUTCOME_UNKNOWN))) {
            failedUnknown++;
        }
        if (firstFailure.isEmpty()) {
            firstFailure = Optional.of(String.valueOf(failure.getMessage()));
        }
    }

    public synchronized long acknowledged() {
        return acknowledged;
    }

    public synchronized long failed() {
        return failed;
    }

    /// Returns the number of failed records that may still be in the log.
    synchronized long failedUnknown() {
        return failedUnknown;
    }

    /// Returns the totals, such as `7 acknowledged, 1 refused, 2 may be in the log`, and the details.
    synchronized String sums() {
        var refused = failed - failedUnknown;
        var unknown = handed - acknowledged - refused;
        return Quantities.number(acknowledged) + " acknowledged"
                + (refused == 0 ? "" : ", " + Quantities.number(refused) + " refused")
                + (unknown == 0 ? "" : ", " + Quantities.number(unknown) + " may be in the log") + details();
    }

    /// Summarises the failures and their reasons in one line, or returns empty if there were none.
    public synchronized Optional<String> failures() {
        return firstFailure.map(_ -> Quantities.count(failed, "record") + " failed ("
                + failedByReason.entrySet().stream()
                        .map(entry -> Quantities.number(entry.getValue()) + " " + entry.getKey())
                        .collect(Collectors.joining(", "))
                + (failedUnknown == 0 ? "" : "; " + Quantities.number(failedUnknown) + " may still be in the log")
                + "), " + Quantities.number(acknowledged) + " acknowledged" + details());
    }

    private String details() {
        return lines.suffix()
                + firstFailure.map(first -> "; the first failure: " + first).orElse("");
    }

    /// Returns the reason as text, such as `record too large`.
    private static String reason(WeirlogException failure) {
        var name = failure.reason() == ErrorReason.ERROR_REASON_UNSPECIFIED
                ? failure.code().name()
                : failure.reason().name().substring(REASON_PREFIX.length());
        return name.toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
