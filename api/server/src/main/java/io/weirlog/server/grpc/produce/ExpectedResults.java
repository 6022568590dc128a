package io.weirlog.server.grpc.produce;

/// Counts the results that a Produce stream still has to send, and the requests that it may read in return.
///
/// An append's number of results is known only after it was submitted to its partitions. Some results may arrive
/// earlier, so the count alone can reach zero while others are pending. Not thread-safe.
final class ExpectedResults {
    /// The number of pending results. It is negative while results arrive before they are counted.
    private int results;
    private boolean submitting;
    private int requestsOwed;
    /// The number of requests that the transport was asked for and has not delivered yet.
    private int requestsComing;

    /// Sets the maximum number of requests in flight.
    void begin(int requestsMax) {
        requestsOwed = requestsMax;
    }

    /// One message has brought several appends. Each counts as a request that was asked for.
    void grouped(int appends) {
        requestsOwed -= appends - 1;
        requestsComing += appends - 1;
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

    /// Returns how many more requests to ask the transport for, and counts them as asked for.
    int takeRequestsOwed() {
        return take(requestsOwed);
    }

    /// Takes at most one request, and only after the previous one has arrived. A request cannot be held back once the
    /// transport has been asked for it.
    ///
    /// @param keptBack the number of in-flight slots to leave unused for now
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
