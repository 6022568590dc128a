package io.weirlog.deploy.chaos.judge;

import com.google.gson.Gson;
import io.weirlog.deploy.chaos.judge.Recording.Timed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Everything that the judge and the report know of a run. Samples are in the order of time.
///
/// @param skipped the faults and clients that this machine cannot run, with the reasons
public record Evidence(
        List<Recording> recordings,
        List<Span> spans,
        List<HealthSample> health,
        List<ResourceSample> resources,
        List<Replica> replicas,
        List<String> skipped) {
    private static final String FILE = "run.json";

    /// Returns when the last fault or operation ended.
    long calmMillis() {
        return spans.stream().mapToLong(Span::endMillis).max().orElse(0);
    }

    /// Writes the files from which [#load] lets a run be judged again.
    public void save(Path folder) {
        try {
            Files.createDirectories(folder);
            Files.writeString(
                    folder.resolve(FILE),
                    new Gson().toJson(new Evidence(List.of(), spans, health, resources, replicas, skipped)));
            for (var recording : recordings) {
                Files.write(
                        recording.workload().historyIn(folder),
                        recording.events().stream().map(Timed::toJson).toList());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static Evidence load(Path folder) {
        try {
            var run = new Gson().fromJson(Files.readString(folder.resolve(FILE)), Evidence.class);
            var recordings = new ArrayList<Recording>();
            for (var workload : Workload.values()) {
                if (Files.exists(workload.historyIn(folder))) {
                    try (var lines = Files.lines(workload.historyIn(folder))) {
                        recordings.add(new Recording(
                                workload, lines.map(Timed::fromJson).toList()));
                    }
                }
            }
            return new Evidence(recordings, run.spans, run.health, run.resources, run.replicas, run.skipped);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
