package io.weirlog.server.request;

import io.weirlog.metadata.access.QuotaKey;
import java.util.List;

/// Charges a fetch's response to the read quota, once the read has shown its size. A throttled response is dropped, so
/// that it holds no memory, and is read again when the throttle ends. Used by one thread at a time.
public final class ReadTurns {
    /// A re-read response is not throttled again if it has grown by at most the charged bytes divided by this number.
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

    /// Charges a response, and returns its place in the quota's queue. Earlier turns must have been granted.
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
