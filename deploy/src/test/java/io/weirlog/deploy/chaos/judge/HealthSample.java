package io.weirlog.deploy.chaos.judge;

/// One health check, at the time of its answer.
public record HealthSample(long atMillis, State state, String problems) {
    public enum State {
        HEALTHY,
        UNHEALTHY,
        NO_ANSWER
    }
}
