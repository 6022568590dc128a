package io.weirlog.server.peer;

import java.util.Optional;
import java.util.OptionalLong;

/// The wait for an answer on one [Lane] to one broker. A wait begins with a probe, and goes on over failed and
/// repeated probes until one of them is answered. A probe is named by the time at which it was sent.
final class LaneWait {
    private OptionalLong sinceMillis = OptionalLong.empty();
    /// When the second probe of this wait was sent.
    private OptionalLong repeatedMillis = OptionalLong.empty();

    private long sentMillis;
    /// Whether the newest probe is in flight.
    private boolean inFlight;

    private Optional<LinkWatch.Failure> error = Optional.empty();
    private long failedProbe = Long.MIN_VALUE;
    private long answeredProbe = Long.MIN_VALUE;
    private long answeredWaitMillis;

    LaneWait(long sentMillis) {
        this.sentMillis = sentMillis;
    }

    long sentMillis() {
        return sentMillis;
    }

    boolean isInFlight() {
        return inFlight;
    }

    Optional<LinkWatch.Failure> error() {
        return error;
    }

    long millis(long nowMillis) {
        return nowMillis - sinceMillis.orElse(nowMillis);
    }

    /// Returns the part of the wait since the first probe failed, or its connection got a successor.
    long repeatedMillis(long nowMillis) {
        return nowMillis - repeatedMillis.orElse(nowMillis);
    }

    void sent(long nowMillis) {
        if (sinceMillis.isEmpty()) {
            sinceMillis = OptionalLong.of(nowMillis);
        } else if (repeatedMillis.isEmpty()) {
            repeatedMillis = OptionalLong.of(nowMillis);
        }
        sentMillis = nowMillis;
        inFlight = true;
    }

    boolean awaits(long probe) {
        return sinceMillis.isPresent() && probe >= sinceMillis.getAsLong();
    }

    void answered(long nowMillis, long probe) {
        answeredProbe = probe;
        answeredWaitMillis = millis(nowMillis);
        sinceMillis = OptionalLong.empty();
        repeatedMillis = OptionalLong.empty();
        inFlight = false;
        error = Optional.empty();
    }

    void failed(long probe, LinkWatch.Failure failure) {
        inFlight &= probe != sentMillis;
        if (probe > failedProbe) {
            failedProbe = probe;
            error = Optional.of(failure);
        }
    }

    /// Returns by how much this lane's last answer was faster than a wait on another lane that ends now; 0 if that
    /// answer is from before the wait.
    long leadMillis(long nowMillis, long waitMillis) {
        return answeredProbe >= nowMillis - waitMillis ? Math.max(0, waitMillis - answeredWaitMillis) : 0;
    }
}
