package io.weirlog.client;

import io.weirlog.v1.DescribeTopicResponse;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Refreshes the sender's metadata periodically and when it seems stale. Requests are rate-limited, with one in flight
/// at a time. Only the sender thread uses it.
final class MetadataRefresh {
    private static final long PAUSE_NANOS = Duration.ofMillis(50).toNanos();
    private static final int TOPICS_MAX = 1_000;

    private final MetadataCache metadata;
    private final Consumer<Runnable> mailbox;
    /// The interval of the periodic refresh, which discovers added partitions.
    private final long ageNanosMax;

    private final Set<String> wanted = new LinkedHashSet<>();
    /// The missing topics for which a broker is being asked the reason.
    private final Set<String> questioned = new HashSet<>();

    private long questionAgainNanos = System.nanoTime();
    private long lookedNanos = System.nanoTime();
    private long askedNanos = System.nanoTime() - PAUSE_NANOS;
    private boolean asking;

    MetadataRefresh(MetadataCache metadata, Duration ageMax, Consumer<Runnable> mailbox) {
        this.ageNanosMax = ageMax.toNanos();
        this.metadata = metadata;
        this.mailbox = mailbox;
    }

    /// Requests a refresh of a topic whose metadata seems stale.
    void want(String topic) {
        if (wanted.size() < TOPICS_MAX) {
            wanted.add(topic);
        }
    }

    /// Asks why a topic has left the metadata. The caller repeats this until the topic is back or `onReason` has run.
    ///
    /// @param onReason receives the broker's final error, on the sender thread
    void askWhyMissing(String topic, long nowNanos, Consumer<Problem> onReason) {
        if (nowNanos - questionAgainNanos < 0 || !questioned.add(topic)) {
            return;
        }
        metadata.askWhyMissing(topic, new UnaryCalls.Done<>() {
            @Override
            public void answered(DescribeTopicResponse answer) {
                mailbox.accept(() -> undecided(topic));
            }

            @Override
            public void failed(Problem problem) {
                var mayPass = RetryPolicy.DEFAULT.isRetriable(problem) || UnaryCalls.isSilence(problem);
                mailbox.accept(() -> {
                    if (mayPass && !UnaryCalls.isAnswer(problem)) {
                        undecided(topic);
                    } else {
                        questioned.remove(topic);
                        onReason.accept(problem);
                    }
                });
            }
        });
    }

    private void undecided(String topic) {
        questioned.remove(topic);
        questionAgainNanos = System.nanoTime() + PAUSE_NANOS;
        want(topic);
    }

    void askIfDue(long nowNanos) {
        if (nowNanos - lookedNanos >= ageNanosMax) {
            lookedNanos = nowNanos;
            metadata.inUse().forEach(this::want);
        }
        if (asking || wanted.isEmpty() || nowNanos - askedNanos < PAUSE_NANOS) {
            return;
        }
        askedNanos = nowNanos;
        asking = true;
        metadata.refresh(List.copyOf(wanted), () -> mailbox.accept(() -> asking = false));
        wanted.clear();
    }
}
