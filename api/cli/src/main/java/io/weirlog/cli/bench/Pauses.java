package io.weirlog.cli.bench;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Tracks the gaps between each partition's acknowledgements under continuous writes. Thread-safe.
public final class Pauses {
    private final long noticedNanosMin;
    private final long[] lastNanos;
    private final Pause[] longest;

    /// @param beganNanos by the same clock as the acknowledgements
    public record Pause(int partition, long beganNanos, long nanos) {}

    /// @param noticedNanosMin the shortest pause that [#acknowledged] returns
    public Pauses(int partitions, long beganNanos, long noticedNanosMin) {
        this.noticedNanosMin = noticedNanosMin;
        this.lastNanos = new long[partitions];
        Arrays.fill(lastNanos, beganNanos);
        this.longest = IntStream.range(0, partitions)
                .mapToObj(partition -> new Pause(partition, beganNanos, 0))
                .toArray(Pause[]::new);
    }

    /// @return the pause that has ended with this acknowledgement, if it was long
    public synchronized Optional<Pause> acknowledged(int partition, long nowNanos) {
        var pause = new Pause(partition, lastNanos[partition], nowNanos - lastNanos[partition]);
        lastNanos[partition] = Math.max(lastNanos[partition], nowNanos);
        if (pause.nanos() > longest[partition].nanos()) {
            longest[partition] = pause;
        }
        return pause.nanos() >= noticedNanosMin ? Optional.of(pause) : Optional.empty();
    }

    /// Returns the longest pause of each partition, longest first. An ongoing pause counts up to `nowNanos`.
    public synchronized List<Pause> longest(long nowNanos) {
        for (var partition = 0; partition < lastNanos.length; partition++) {
            var _ = acknowledged(partition, nowNanos);
        }
        return Arrays.stream(longest)
                .sorted(Comparator.comparingLong(Pause::nanos).reversed())
                .toList();
    }
}
