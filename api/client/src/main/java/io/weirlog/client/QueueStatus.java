package io.weirlog.client;

import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.LetterObstacle;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// A queue at one moment, with an account of its jobs. [QueueFigures] has the right side of this equation:
///
/// ```
/// put + repeated + kicked = ready + leased + waiting + dying + done + dead + gone
/// ```
public final class QueueStatus {
    private final DescribeQueueResponse queue;
    private final io.weirlog.v1.QueueFigures jobs;

    QueueStatus(DescribeQueueResponse queue) {
        this.queue = queue;
        this.jobs = queue.getSummary().getFigures();
    }

    public QueueDescription description() {
        return QueueProtos.description(queue);
    }

    /// Returns the configs that only Kafka's clients use.
    public Map<String, String> shareConfigs() {
        return queue.getSettings().getShareConfigsMap();
    }

    public boolean paused() {
        return queue.getSummary().getPaused();
    }

    /// Returns whether the queue [holds][QueueSettings.Builder#hold] its topics.
    public boolean holds() {
        return queue.getSummary().getHolds();
    }

    /// Returns whether the queue has a dead topic that the description lacks, because the caller may not describe it.
    public boolean hidesDeadTopic() {
        return !queue.getSettings().hasDeadTopic();
    }

    /// Returns the [crash limit][QueueSettings.Builder#maxCrashes], or empty if only the attempts limit crashes.
    public OptionalInt maxCrashes() {
        var settings = queue.getSettings();
        return settings.hasMaxCrashes() ? OptionalInt.of(settings.getMaxCrashes()) : OptionalInt.empty();
    }

    /// Returns the jobs that have entered the queue's topics, if the broker has counted them.
    public OptionalLong put() {
        return jobs.hasPut() ? OptionalLong.of(jobs.getPut()) : OptionalLong.empty();
    }

    /// Returns the jobs that seeks have made ready again.
    public long repeated() {
        return jobs.getRepeated();
    }

    /// Returns the number of dead letters that [Queues#kick] has made ready again.
    public long kicked() {
        return jobs.getKicked();
    }

    /// Returns the unfinished jobs that run alone, because they may have crashed a worker.
    public long suspects() {
        return jobs.getSuspects();
    }

    /// Returns the delayed jobs whose topic was deleted. They are in no other figure, and a restore brings them back.
    public long delayedGone() {
        return jobs.getDelayedGone();
    }

    /// Returns the dead letters that expired or were deleted before a kick.
    public long deletedLetters() {
        return jobs.getDeletedLetters();
    }

    /// Returns the gone jobs by reason: `retention`, `compaction`, `seek`, `operator`, `deletion`, `truncation`, and
    /// `unknown` for those whose reason was not stored. Reasons without jobs are left out.
    public Map<String, Long> goneBy() {
        var reasons = new LinkedHashMap<String, Long>();
        jobs.getGoneBy().getAllFields().forEach((reason, count) -> reasons.put(reason.getName(), (Long) count));
        long unknown = jobs.getGone()
                - reasons.values().stream().mapToLong(Long::longValue).sum();
        if (unknown > 0) {
            reasons.put("unknown", unknown);
        }
        return reasons;
    }

    /// Describes each problem that keeps dead jobs from reaching the dead topic, or that delays [Queues#kick].
    public List<String> obstacles() {
        return queue.getLetterObstaclesList().stream()
                .map(LetterObstacle::getMessage)
                .toList();
    }

    @Override
    public String toString() {
        return queue.getSummary().toString();
    }
}
