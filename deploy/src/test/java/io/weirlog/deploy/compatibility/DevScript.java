package io.weirlog.deploy.compatibility;

import static io.weirlog.fixture.Await.await;

import io.weirlog.client.NewTopic;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.archive.Checkpoints;
import io.weirlog.deploy.behaviour.Results;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Starts `weirlog dev` in an empty folder, and notes which files appear.
///
/// @param prefix the words before `./weirlog`
record DevScript(List<String> prefix, Results results) {
    private static final String TOPIC = "orders";

    void plain(Path folder) throws IOException, InterruptedException {
        try (var dev = start(folder, "dev --port 0")) {
            try (var client = connect(dev)) {
                write(client, NewTopic.named(TOPIC));
            }
            dev.terminate();
            results.put("dev: exit code after SIGTERM", dev.exitCode());
        }
        results.put("dev: files", names(folder));
        // The node may add files to its directory, and whether it has written some of them yet depends on time.
        for (var path : List.of("weirlog-data", "weirlog-data/partitions/orders-0")) {
            names(folder.resolve(path)).stream()
                    .filter(name -> name.toString().matches("metadata|.*\\.(gitignore|properties|log|index|timeindex)"))
                    .forEach(name -> results.put("dev: " + path + "/" + name, "exists"));
        }
    }

    void archive(Path folder) throws IOException, InterruptedException {
        var hurried = " -c archive.interval.ms=200 -c archive.checkpoint.interval.ms=1000";
        try (var dev = start(folder, "dev --archive --data-dir state/data --port 0" + hurried)) {
            try (var client = connect(dev)) {
                Checkpoints.awaitStore(client);
                write(client, NewTopic.named(TOPIC).withConfig("remote.storage.enable", "true"));
                await("the record is archived", () -> Checkpoints.archivedRecords(client, TOPIC) == 1);
                Checkpoints.awaitCurrent(client);
            }
            dev.killWithChildren();
        }
        results.put("dev: --archive: files", names(folder) + ", in state " + names(folder.resolve("state")));
        try (var export = start(folder, "log export orders --archive state/weirlog-archive")) {
            results.put("dev: --archive: exit code of log export", export.exitCode());
        }
    }

    private Run start(Path folder, String arguments) {
        var builder = Run.weirlogBuilder(arguments.split(" ")).directory(folder.toFile());
        builder.command().addAll(0, prefix);
        return Run.of(builder);
    }

    private static WeirlogClient connect(Run dev) throws InterruptedException {
        return WeirlogClient.connect(dev.awaitReady());
    }

    private static void write(WeirlogClient client, NewTopic topic) {
        client.admin().createTopic(topic);
        try (var producer = client.producer()) {
            producer.send(TOPIC, "a lamp").join();
        }
    }

    private static List<Path> names(Path folder) throws IOException {
        try (var files = Files.list(folder)) {
            return files.map(Path::getFileName).sorted().toList();
        }
    }
}
