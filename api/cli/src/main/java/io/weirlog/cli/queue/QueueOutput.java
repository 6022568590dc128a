package io.weirlog.cli.queue;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.QueueDescription;
import io.weirlog.client.QueueFigures;
import io.weirlog.client.QueueListing;
import io.weirlog.client.QueueStatus;
import io.weirlog.server.config.Units;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/// Formats queues as text and JSON.
final class QueueOutput {
    private QueueOutput() {}

    static String title(QueueDescription queue) {
        var topics = queue.summary().topics();
        return "queue " + queue.summary().queue()
                + (topics.isEmpty()
                        ? " without topics"
                        : (topics.size() == 1 ? " for topic " : " for topics ") + topics(topics))
                + queue.settings()
                        .deadTopic()
                        .map(topic -> "; dead jobs go to " + topic)
                        .orElse("; dead jobs are only counted");
    }

    private static String topics(Map<String, Integer> topics) {
        return topics.entrySet().stream()
                .map(topic -> topic.getKey() + (topic.getValue() == 0 ? "" : "=" + topic.getValue()))
                .collect(Collectors.joining(","));
    }

    static String table(List<QueueListing> queues, Set<String> paused) {
        var table = new TextTable("QUEUE", "READY", "LEASED", "WAITING", "DEAD LETTERS", "DONE", "OLDEST", "TOPICS");
        for (var queue : queues) {
            var jobs = queue.figures();
            table.row(
                    queue.queue(),
                    jobs.ready(),
                    jobs.leased(),
                    jobs.waiting(),
                    jobs.deadLetters(),
                    jobs.done(),
                    oldest(jobs),
                    topics(queue.topics()) + (paused.contains(queue.queue()) ? " (paused)" : ""));
        }
        return table.toString();
    }

    static String text(QueueStatus status) {
        var queue = status.description();
        var jobs = queue.figures();
        var figures = new TextTable("READY", "LEASED", "WAITING", "DELAYED", "DYING", "DEAD LETTERS", "OLDEST")
                .row(
                        jobs.ready(),
                        jobs.leased(),
                        jobs.waiting(),
                        Quantities.orDash(jobs.delayed()),
                        jobs.dying(),
                        jobs.deadLetters(),
                        oldest(jobs));
        var partitions = new TextTable("PARTITION", "FINISHED UP TO", "NEXT", "END", "OPEN JOBS");
        queue.partitions()
                .forEach(one -> partitions.row(
                        one.partition(),
                        Quantities.orDash(one.startOffset()),
                        one.nextOffset(),
                        one.endOffset(),
                        one.openJobs()));
        return String.join(
                System.lineSeparator(),
                title(queue),
                settings(queue.settings(), status.maxCrashes()),
                "coordinator: broker " + queue.summary().coordinator().broker() + "; "
                        + Quantities.count(queue.summary().idleWorkers(), "idle worker")
                        + (status.paused() ? "; paused: no jobs are handed out" : "")
                        + (queue.full() ? "; full: no new jobs are handed out" : ""),
                totals(status, jobs),
                "",
                figures.toString(),
                "",
                partitions.toString());
    }

    private static String totals(QueueStatus status, QueueFigures jobs) {
        var reasons = status.goneBy().entrySet().stream()
                .map(reason -> reason.getKey() + " " + Quantities.number(reason.getValue()))
                .collect(Collectors.joining(", ", " (", ")"));
        var finished = "since its creation: %s done, %s dead, %s gone"
                .formatted(
                        Quantities.count(jobs.done(), "job"),
                        Quantities.number(jobs.dead()),
                        Quantities.number(jobs.gone()));
        if (status.put().isEmpty()) {
            return finished;
        }
        return "%s%s%nreceived: %s put, %s repeated, %s kicked; %s unfinished%s%s"
                .formatted(
                        finished,
                        jobs.gone() > 0 ? reasons : "",
                        Quantities.count(status.put().getAsLong(), "job"),
                        Quantities.number(status.repeated()),
                        Quantities.number(status.kicked()),
                        Quantities.number(jobs.unfinished() - jobs.delayed().orElse(0)),
                        status.suspects() > 0 ? ", including " + Quantities.count(status.suspects(), "suspect") : "",
                        status.delayedGone() > 0
                                ? "; " + Quantities.count(status.delayedGone(), "delayed job") + " of deleted topics"
                                : "");
    }

    private static String oldest(QueueFigures jobs) {
        return jobs.oldestAge().map(age -> age.toSeconds() + "s").orElse("-");
    }

    private static String settings(QueueDescription.Settings settings, OptionalInt crashes) {
        return "lease %s, %s, backoff %s to %s, at most %s%s"
                .formatted(
                        Units.showDuration(settings.lease()),
                        Quantities.count(settings.maxAttempts(), "attempt")
                                + (crashes.isPresent()
                                        ? " or " + Quantities.count(crashes.getAsInt(), "crash", "crashes")
                                        : ""),
                        Units.showDuration(settings.backoff()),
                        Units.showDuration(settings.maxBackoff()),
                        Quantities.count(settings.maxOpenJobs(), "open job"),
                        settings.orderByKey() ? ", ordered by key" : "");
    }

    static JsonObject json(QueueListing queue, boolean paused) {
        var json = Json.object("queue", queue.queue());
        var topics = new JsonObject();
        queue.topics().forEach(topics::addProperty);
        json.add("topics", topics);
        var jobs = queue.figures();
        json.addProperty("ready", jobs.ready());
        json.addProperty("leased", jobs.leased());
        json.addProperty("waiting", jobs.waiting());
        json.add("delayed", Json.numberOrNull(jobs.delayed()));
        json.addProperty("dying", jobs.dying());
        json.addProperty("dead_letters", jobs.deadLetters());
        json.addProperty("done", jobs.done());
        json.addProperty("dead", jobs.dead());
        json.addProperty("gone", jobs.gone());
        json.addProperty(
                "oldest_age_ms", jobs.oldestAge().map(Duration::toMillis).orElse(null));
        json.addProperty("paused", paused);
        json.addProperty("idle_workers", queue.idleWorkers());
        json.addProperty("coordinator", queue.coordinator().broker().value());
        return json;
    }

    static JsonObject json(QueueStatus status) {
        var queue = status.description();
        var json = json(queue.summary(), status.paused());
        var reasons = new JsonObject();
        status.goneBy().forEach(reasons::addProperty);
        json.add("gone_by", reasons);
        json.add("put", Json.numberOrNull(status.put()));
        json.addProperty("repeated", status.repeated());
        json.addProperty("kicked", status.kicked());
        json.addProperty("suspects", status.suspects());
        json.addProperty("delayed_gone", status.delayedGone());
        var settings = queue.settings();
        json.addProperty("full", queue.full());
        json.addProperty("lease_ms", settings.lease().toMillis());
        json.addProperty("max_attempts", settings.maxAttempts());
        json.add(
                "max_crashes",
                Json.numberOrNull(status.maxCrashes().stream().asLongStream().findAny()));
        json.addProperty("backoff_ms", settings.backoff().toMillis());
        json.addProperty("max_backoff_ms", settings.maxBackoff().toMillis());
        json.addProperty("max_open_jobs", settings.maxOpenJobs());
        json.addProperty("order_by_key", settings.orderByKey());
        json.addProperty("dead_topic", settings.deadTopic().orElse(null));
        json.add("partitions", Json.array(queue.partitions(), QueueOutput::json));
        return json;
    }

    private static JsonObject json(QueueDescription.Partition partition) {
        var json = Json.partition(partition.partition());
        json.add("start_offset", Json.numberOrNull(partition.startOffset()));
        json.addProperty("next_offset", partition.nextOffset());
        json.addProperty("end_offset", partition.endOffset());
        json.addProperty("open_jobs", partition.openJobs());
        return json;
    }
}
