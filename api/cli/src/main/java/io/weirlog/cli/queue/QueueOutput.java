package io.weirlog.cli.queue;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.QueueDescription;
import io.weirlog.client.QueueFigures;
import io.weirlog.client.QueueListing;
import io.weirlog.client.QueueStatus;
import io.weirlog.server.config.Units;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Formats queues as text and JSON.
final class QueueOutput {
    private static final Columns<QueueDescription.Partition> PARTITIONS = new Columns<QueueDescription.Partition>()
            .partition(QueueDescription.Partition::partition)
            .column("FINISHED UP TO", "start_offset", QueueDescription.Partition::startOffset)
            .column("NEXT", "next_offset", QueueDescription.Partition::nextOffset)
            .column("END", "end_offset", QueueDescription.Partition::endOffset)
            .column("OPEN JOBS", "open_jobs", QueueDescription.Partition::openJobs);

    private QueueOutput() {}

    static String title(QueueStatus status) {
        var queue = status.description();
        var topics = queue.summary().topics();
        return "queue " + queue.summary().queue()
                + (topics.isEmpty()
                        ? " without topics"
                        : (topics.size() == 1 ? " for topic " : " for topics ") + topics(topics))
                + queue.settings()
                        .deadTopic()
                        .map(topic -> "; dead jobs go to " + topic)
                        .orElse(
                                status.hidesDeadTopic()
                                        ? "; dead jobs go to a topic that you may not see"
                                        : "; dead jobs are only counted");
    }

    private static String topics(Map<String, Integer> topics) {
        return topics.entrySet().stream()
                .map(topic -> topic.getKey() + (topic.getValue() == 0 ? "" : "=" + topic.getValue()))
                .collect(Collectors.joining(","));
    }

    static Columns<QueueListing> columns(Predicate<String> paused) {
        return new Columns<QueueListing>()
                .column("QUEUE", "queue", QueueListing::queue)
                .jsonOnly("topics", queue -> numbers(queue.topics()))
                .column("READY", "ready", queue -> queue.figures().ready())
                .column("LEASED", "leased", queue -> queue.figures().leased())
                .column("WAITING", "waiting", queue -> queue.figures().waiting())
                .jsonOnly("delayed", queue -> queue.figures().delayed())
                .jsonOnly("dying", queue -> queue.figures().dying())
                .column("DEAD LETTERS", "dead_letters", queue -> queue.figures().deadLetters())
                .column("DONE", "done", queue -> queue.figures().done())
                .jsonOnly("dead", queue -> queue.figures().dead())
                .jsonOnly("gone", queue -> queue.figures().gone())
                .textOnly("OLDEST", queue -> oldest(queue.figures()))
                .jsonOnly("oldest_age_ms", queue -> queue.figures().oldestAge().map(Duration::toMillis))
                .textOnly("TOPICS", queue -> topics(queue.topics()) + (paused.test(queue.queue()) ? " (paused)" : ""))
                .jsonOnly("paused", queue -> paused.test(queue.queue()))
                .jsonOnly("idle_workers", QueueListing::idleWorkers)
                .jsonOnly("coordinator", queue -> queue.coordinator().broker());
    }

    private static JsonObject numbers(Map<String, ? extends Number> byName) {
        var json = new JsonObject();
        byName.forEach(json::addProperty);
        return json;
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
        return String.join(
                System.lineSeparator(),
                title(status),
                settings(queue.settings(), status.maxCrashes()),
                status.holds()
                        ? "hold: retention.ms and compaction wait for unfinished jobs"
                        : "no hold: retention.ms and compaction do not wait for this queue",
                "coordinator: broker " + queue.summary().coordinator().broker() + "; "
                        + Quantities.count(queue.summary().idleWorkers(), "idle worker")
                        + (status.paused() ? "; paused: no jobs are handed out" : "")
                        + (queue.full() ? "; full: no new jobs are handed out" : ""),
                totals(status, jobs),
                "",
                figures.toString(),
                "",
                PARTITIONS.table(queue.partitions()));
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
        return "%s%s%nreceived: %s put, %s repeated, %s kicked; %s unfinished%s%s%s"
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
                                : "",
                        status.deletedLetters() > 0
                                ? "; " + Quantities.count(status.deletedLetters(), "dead letter") + " deleted"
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

    static JsonObject json(QueueStatus status) {
        var queue = status.description();
        var json = columns(_ -> status.paused()).object(queue.summary());
        json.add("gone_by", numbers(status.goneBy()));
        json.add("put", Json.numberOrNull(status.put()));
        json.addProperty("repeated", status.repeated());
        json.addProperty("kicked", status.kicked());
        json.addProperty("suspects", status.suspects());
        json.addProperty("deleted_letters", status.deletedLetters());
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
        json.addProperty("hold", status.holds());
        json.add("partitions", PARTITIONS.array(queue.partitions()));
        return json;
    }
}
