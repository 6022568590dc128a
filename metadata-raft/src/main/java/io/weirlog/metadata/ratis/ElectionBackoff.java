package io.weirlog.metadata.ratis;

/// Adapts a voter's election timeout. On overloaded machines a fixed timeout would end each term before the new
/// leader's first heartbeat arrives.
///
/// | event                                                     | timeout                               |
/// |-----------------------------------------------------------|---------------------------------------|
/// | the third new term without a lasting leader, and each next | doubles, up to eight times the base   |
/// | this voter gives up leading because of its disk or links  | eight times the base                  |
/// | a leader has lasted for another [#CALM_MILLIS]             | halves, down to the base              |
///
/// A voter without a majority begins no terms (pre-vote), so an outage does not slow down the election that ends it.
final class ElectionBackoff {
    /// A leader that has led for this long is a lasting one.
    private static final long LASTING_MILLIS = 5_000;

    /// An overload lasts minutes, and would depose the leader again as soon as the timeout is short.
    static final long CALM_MILLIS = 60_000;

    /// The terms allowed before the timeout grows. An ordinary failover takes one, or two after a split vote.
    private static final int TERMS_FREE = 2;

    private static final int FACTOR_MAX = 8;

    private final int baseMillis;
    private int factor = 1;
    private long term;
    private int termsWithoutLastingLeader;
    private long ledSinceMillis;

    ElectionBackoff(int baseMillis, long term, long nowMillis) {
        this.baseMillis = baseMillis;
        this.term = term;
        this.ledSinceMillis = nowMillis;
    }

    /// Raises the timeout to its maximum, so that other voters stand for election first, and returns it.
    int standBack(long nowMillis) {
        factor = FACTOR_MAX;
        ledSinceMillis = nowMillis;
        return baseMillis * factor;
    }

    /// Returns the timeout from now on. Several terms between two calls count as one: this voter was away.
    int step(long nowMillis, long currentTerm, boolean knowsLeader) {
        boolean isNewTerm = currentTerm > term;
        term = currentTerm;
        if (isNewTerm && ++termsWithoutLastingLeader > TERMS_FREE) {
            factor = Math.min(FACTOR_MAX, factor * 2);
        }
        if (isNewTerm || !knowsLeader) {
            ledSinceMillis = nowMillis;
        } else if (nowMillis - ledSinceMillis >= LASTING_MILLIS) {
            termsWithoutLastingLeader = 0;
            if (nowMillis - ledSinceMillis >= CALM_MILLIS) {
                ledSinceMillis = nowMillis;
                factor = Math.max(1, factor / 2);
            }
        }
        return baseMillis * factor;
    }
}
