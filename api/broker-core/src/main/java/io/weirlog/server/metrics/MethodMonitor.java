package io.weirlog.server.metrics;

import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestOrigin;
import java.util.Optional;

/// Measures the requests of one method of a protocol other than gRPC. See [RequestMonitor#method].
public final class MethodMonitor {
    private final String name;
    private final RequestMeters.Method meters;
    private final SlowRequests slow;
    private final boolean slowIsTold;

    MethodMonitor(String name, RequestMeters.Method meters, SlowRequests slow, boolean slowIsTold) {
        this.name = name;
        this.meters = meters;
        this.slow = slow;
        this.slowIsTold = slowIsTold;
    }

    /// Records an answered request.
    ///
    /// @param code `OK`, or an error name from a small fixed set
    /// @param nanos the time since the request arrived
    public void answered(ClientIdentity client, String code, long nanos) {
        meters.request(code, nanos);
        if (slowIsTold && slow.isSlow(nanos)) {
            slow.call(name, code, RequestOrigin.currentOr(Optional.of(client)), nanos);
        }
    }
}
