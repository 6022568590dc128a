package io.weirlog.server.relay;

import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.Routing;

/// The routing and retry rules of forwarded requests.
public final class Routes {
    /// How long a request waits for a responsive leader, unless its own deadline is earlier. An election takes about a
    /// second; a much longer outage should be reported to the client.
    public static final long PATIENCE_MILLIS = 5_000;

    /// The pause between attempts.
    public static final long BACKOFF_MILLIS = 50;

    private Routes() {}

    public static boolean leaderOnly(Routing routing) {
        return routing == Routing.ROUTING_LEADER_ONLY;
    }

    /// Whether a retry may succeed, at another broker or a little later at the same one.
    public static boolean goesElsewhere(Problem problem) {
        return problem.getReason() == ErrorReason.ERROR_REASON_NOT_LEADER
                || problem.getReason() == ErrorReason.ERROR_REASON_NO_LEADER
                || problem.getReason() == ErrorReason.ERROR_REASON_SHUTTING_DOWN;
    }
}
