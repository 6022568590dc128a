package io.weirlog.metadata.controller;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import java.util.HashSet;
import java.util.Set;

/// Keeps starting brokers out of service after a cold start of the controllers, until all registered brokers have sent
/// a heartbeat (ADR 66). A broker that has seen newer metadata opens a recovery before its first one, so the old
/// metadata elect no leader meanwhile. The wait ends a fixed time after the first heartbeat.
public final class ColdStart {
    private static final long WAIT_MILLIS_MAX = 3_000;

    private final long waitMillis;
    private final Set<BrokerId> heard = new HashSet<>();
    private long leap;
    private long untilMillis = Long.MIN_VALUE;

    public ColdStart(long sessionMillis) {
        this.waitMillis = Math.min(sessionMillis, WAIT_MILLIS_MAX);
    }

    /// Notes the heartbeat of a broker whose history these metadata contain.
    public void heard(MetadataImage image, BrokerId broker, long nowMillis) {
        var history = image.history();
        if (history.leap() != leap && history.isInColdEra()) {
            leap = history.leap();
            untilMillis = nowMillis + waitMillis;
            heard.clear();
        }
        if (nowMillis < untilMillis) {
            heard.add(broker);
        }
    }

    public boolean holds(MetadataImage image, long nowMillis) {
        return nowMillis < untilMillis
                && !image.isRecovering()
                && !image.brokers().stream().allMatch(broker -> heard.contains(broker.id()));
    }
}
