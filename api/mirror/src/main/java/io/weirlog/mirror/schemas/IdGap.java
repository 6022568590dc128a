package io.weirlog.mirror.schemas;

/// Keeps the new ids of a copied registry away from the source's. The source may stay in use, and records and
/// producers may have ids that the copy has never seen.
public final class IdGap {
    private static final int IDS = 1_000_000;

    private IdGap() {}

    /// Returns the first new id. It is a round number, so that most later calls return the same.
    public static int nextIdMin(int highestId) {
        return beyond(highestId, 0);
    }

    /// Avoids the round number, with which the source's own ids may go on after a migration or a promotion.
    static int nextIdMin(int highestId, String promotion) {
        return beyond(highestId, IDS / 2 + Math.floorMod(promotion.hashCode(), IDS / 2));
    }

    private static int beyond(int highestId, int more) {
        long round = (highestId / IDS + 2L) * IDS;
        return (int) Math.min(round + more, (highestId + 1L + Integer.MAX_VALUE) / 2);
    }
}
