package io.weirlog.deploy.chaos;

import io.weirlog.deploy.chaos.judge.Span;
import java.time.Duration;
import java.util.function.LongSupplier;

/// Records one fault or operation for the time line.
final class Episode {
    private final Span.Type type;
    private final String kind;
    private final Duration length;
    private final LongSupplier clock;
    private String target = "the cluster";
    private long startMillis;
    private long degradedMillis;
    private long servedMillis;
    private boolean leavesNoMajority;

    Episode(Span.Type type, String kind, Duration length, LongSupplier clock) {
        this.type = type;
        this.kind = kind;
        this.length = length;
        this.clock = clock;
        this.startMillis = clock.getAsLong();
    }

    Duration length() {
        return length;
    }

    /// Makes the judge demand progress while the fault lasts.
    void demandProgress() {
        servedMillis = length.toMillis();
    }

    /// Makes the judge count waits from the fault's end.
    void noteNoMajority() {
        leavesNoMajority = true;
    }

    /// Marks the start, which may follow a wait for the target.
    void begin(String target) {
        startMillis = clock.getAsLong();
        name(target);
    }

    void name(String target) {
        this.target = target;
    }

    /// Notes when an operation on all nodes turns to this one.
    void reach(int id) {
        target += ", node " + id + " at " + clock.getAsLong() + " ms";
    }

    /// Lets the fault last.
    void last() throws InterruptedException {
        Thread.sleep(length);
    }

    /// Lets a fault last that health must report.
    void lastVisibly() throws InterruptedException {
        last();
        degradedMillis = clock.getAsLong() - startMillis;
    }

    Span run(Nodes.Action action) {
        var failure = "";
        try {
            action.run();
        } catch (Exception | AssertionError e) {
            failure = e.toString();
        }
        long downMillis = leavesNoMajority ? degradedMillis : 0;
        return new Span(
                type, kind, target, startMillis, clock.getAsLong(), degradedMillis, servedMillis, downMillis, failure);
    }
}
