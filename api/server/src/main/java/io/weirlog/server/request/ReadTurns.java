package io.weirlog.server.request;

import io.weirlog.metadata.access.QuotaKey;
import java.util.List;

/// Charges the answer of one fetch, whose size is known only after it was read. An answer that has to wait is dropped,
/// so that it holds no memory, and is read again at its turn. Used by one thread at a time.
public final class ReadTurns {
    /// A response that has grown by at most the paid bytes divided by this number does not queue again.
    private static final int GROWTH_DIVISOR = 8;

    private final Throttle throttle;
    private final ClientIdentity client;
    private long paidBytes;

    public ReadTurns(Throttle throttle, ClientIdentity client) {
        this.throttle = throttle;
        this.client = client;
    }

    /// Returns the byte limit of the next read: one second's quota at first, later at most the bytes already charged.
    public long bytesMax() {
        var atOnce = throttle.atOnce(client, QuotaKey.BYTES_READ_PER_SECOND);
        return paidBytes == 0 ? atOnce : Math.min(paidBytes, atOnce);
    }

    public boolean isLimited() {
        return throttle.limits(client, QuotaKey.BYTES_READ_PER_SECOND);
    }

    /// Returns the turn of an answer. The earlier turns of the fetch must have been granted.
    public Turn take(long answerBytes) {
        long missingBytes = answerBytes - paidBytes;
        boolean isCovered = missingBytes <= paidBytes / GROWTH_DIVISOR;
        paidBytes = answerBytes;
        if (isCovered) {
            throttle.adjust(client, QuotaKey.BYTES_READ_PER_SECOND, missingBytes);
            return Turn.NOW;
        }
        return throttle.take(client, List.of(new Throttle.Use(QuotaKey.BYTES_READ_PER_SECOND, missingBytes)));
    }
}
