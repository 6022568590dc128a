package io.weirlog.replication.core;

import io.weirlog.common.Backoff;

/// Decides when a replica's next round of repair may begin, and whether it verifies known damage again. Damage without
/// a good copy may last for years, and must not keep a disk busy.
///
/// The pause grows because a round under the same conditions would fail again. A [change][#conditionsChanged] therefore
/// allows an early round. If that fails too, it counts as no attempt: repairs give up after a number of attempts, and
/// frequent changes must not make them give up sooner.
public final class RepairPace {
    private static final Backoff PAUSE = new Backoff(250, 15_000);
    /// Rounds that lead to no repair read about 32 MiB a second at most, on average.
    private static final int READ_BYTES_PER_MILLI = 32 << 10;
    /// Damage that has lasted long is verified again at about 1 MiB a second.
    private static final int KNOWN_BYTES_PER_MILLI = 1 << 10;

    private int attempt;
    private long pausesUntilMillis = Long.MIN_VALUE;
    /// Even an early round waits until then.
    private long restsUntilMillis = Long.MIN_VALUE;

    private boolean hasChanged;
    private boolean isEarly;
    private long damagedSinceMillis;
    private long trustsMarksUntilMillis = Long.MIN_VALUE;

    /// @param isSound whether no damage is left
    /// @param hasRepaired whether it has replaced a segment
    public record Round(boolean isSound, boolean hasRepaired, long verifiedBytes, long fetchedBytes) {}

    /// Returns the number of repair rounds that have left damage since the log was last intact. An early round
    /// repeats the last attempt, because the next one may be the one that gives up.
    public int attempt() {
        return isEarly ? Math.max(0, attempt - 1) : attempt;
    }

    /// Whether the running round began within the pause.
    public boolean isEarly() {
        return isEarly;
    }

    public boolean mayBegin(long nowMillis) {
        return nowMillis >= restsUntilMillis && (hasChanged || nowMillis >= pausesUntilMillis);
    }

    /// Allows an early round. A round that is running began under the former conditions, so another may follow it.
    public void conditionsChanged() {
        hasChanged = true;
    }

    /// Forgets the attempts, because the damage has gone without a round. Later damage gets all its attempts.
    public void damageGone() {
        attempt = 0;
        pausesUntilMillis = Long.MIN_VALUE;
        trustsMarksUntilMillis = Long.MIN_VALUE;
    }

    /// Whether to verify known damage again, because it may have been a transient read error. The last result is
    /// trusted for no longer than the damage has lasted.
    public boolean verifiesMarks(long nowMillis) {
        return nowMillis >= trustsMarksUntilMillis;
    }

    /// Lets the next round begin at once, and makes it verify all known damage again.
    public void hurry() {
        conditionsChanged();
        restsUntilMillis = Long.MIN_VALUE;
        pausesUntilMillis = Long.MIN_VALUE;
        trustsMarksUntilMillis = Long.MIN_VALUE;
    }

    public void begun(long nowMillis) {
        hasChanged = false;
        isEarly = nowMillis < pausesUntilMillis;
    }

    public void ended(Round round, long nowMillis) {
        if (attempt == 0) {
            damagedSinceMillis = nowMillis;
        }
        if (round.isSound() || round.hasRepaired()) {
            trustsMarksUntilMillis = Long.MIN_VALUE;
        } else if (round.verifiedBytes() > 0 && verifiesMarks(nowMillis)) {
            trustsMarksUntilMillis =
                    nowMillis + Math.min(nowMillis - damagedSinceMillis, round.verifiedBytes() / KNOWN_BYTES_PER_MILLI);
        }
        var readMillis = (round.verifiedBytes() + round.fetchedBytes()) / READ_BYTES_PER_MILLI;
        restsUntilMillis = nowMillis + (round.hasRepaired() ? 0 : Math.max(PAUSE.firstMillis(), readMillis));
        if (!isEarly || round.isSound() || round.hasRepaired()) {
            attempt = round.isSound() ? 0 : attempt + 1;
            pausesUntilMillis = nowMillis + (round.hasRepaired() ? 0 : PAUSE.millis(attempt));
        }
        isEarly = false;
    }
}
