package io.weirlog.server.grpc.produce;

/// The results that one Produce stream has still to send, and the requests that it may ask for in return.
///
/// How many results an append has is known once it has been handed to its partitions. The first ones may have come
/// by then, so a count alone passes zero while others are still to come. Not thread-safe.
final class ExpectedResults {
    /// Below zero while results come before they are counted.
    private int results;
    private boolean submitting;
    private int requestsOwed;
    /// Requests that were asked for and are not here yet.
    private int requestsComing;

    /// The stream may have so many requests under way.
    void begin(int requestsMax) {
        requestsOwed = requestsMax;
    }

    /// An append is about to be handed to its partitions; [#submitted] follows, whatever happens.
    void submitting() {
        submitting = true;
        requestsComing--;
    }

    void submitted(int resultsToCome) {
        submitting = false;
        results += resultsToCome;
        // A request for several partitions is one request: only its last result makes room for the next.
        requestsOwed -= resultsToCome - 1;
    }

    void arrived() {
        results--;
        requestsOwed++;
    }

    /// Whether every append that was taken has been answered.
    boolean isNone() {
        return !submitting && results == 0;
    }

    /// Requests for which there is room and that have not been asked for yet; none from then on.
    int takeRequestsOwed() {
        return take(requestsOwed);
    }

    /// The same, but one at a time, each once the last one is here: what has been asked for can no longer be held back.
    ///
    /// @param keptBack room that is not to be used for now
    int takeOneOwed(int keptBack) {
        return take(Math.min(requestsOwed - keptBack, 1 - requestsComing));
    }

    private int take(int requests) {
        var taken = Math.max(0, requests);
        requestsOwed -= taken;
        requestsComing += taken;
        return taken;
    }
}
