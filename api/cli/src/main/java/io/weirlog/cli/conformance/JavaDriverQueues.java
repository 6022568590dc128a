package io.weirlog.cli.conformance;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.weirlog.cli.support.Json;
import io.weirlog.client.Job;
import io.weirlog.client.JobResult;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.Queues;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The Java driver's commands for work queues.
final class JavaDriverQueues {
    /// The jobs of earlier takes, by the name that the scenario gave them.
    private final Map<String, List<Job>> taken = new HashMap<>();

    void reset() {
        taken.clear();
    }

    void create(Queues queues, JsonObject command) {
        var settings = QueueSettings.builder()
                .lease(millis(command, "lease_ms"))
                .maxAttempts(command.get("max_attempts").getAsInt())
                .deadTopic("");
        queues.create(text(command, "queue"), Map.of(text(command, "topic"), 0), settings.build());
    }

    void put(Queues queues, JsonObject command) {
        var records = command.getAsJsonArray("records").asList().stream()
                .map(record -> Records.toWrite(text(command, "topic"), record.getAsJsonObject()))
                .toList();
        queues.put(records, millis(command, "delay_ms"));
    }

    JsonArray take(Queues queues, JsonObject command) {
        var jobs = queues.take(text(command, "queue"), command.get("max_jobs").getAsInt(), millis(command, "wait_ms"));
        taken.put(text(command, "name"), jobs);
        return Json.array(jobs, job -> {
            var json = Records.json(job.record());
            json.addProperty("attempt", job.attempt());
            return json;
        });
    }

    void settle(Queues queues, JsonObject command) throws UnsupportedByDriver {
        var result = switch (text(command, "outcome")) {
            case "done" -> JobResult.done();
            case "retry" -> JobResult.retry("");
            case "bury" -> JobResult.bury("");
            case "release" -> JobResult.release();
            default -> throw new UnsupportedByDriver("there is no such outcome");
        };
        queues.settle(taken(command), result);
    }

    boolean drop(Queues queues, JsonObject command) {
        var job = taken(command).getFirst();
        return queues.drop(
                job.queue(), job.record().partitionRef(), job.record().offset());
    }

    private List<Job> taken(JsonObject command) {
        var jobs = taken.get(text(command, "name"));
        if (jobs == null) {
            throw new IllegalArgumentException("there was no take named " + text(command, "name"));
        }
        return jobs;
    }

    private static String text(JsonObject command, String field) {
        return command.get(field).getAsString();
    }

    private static Duration millis(JsonObject command, String field) {
        return Duration.ofMillis(command.get(field).getAsLong());
    }
}
