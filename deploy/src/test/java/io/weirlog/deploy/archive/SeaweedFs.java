package io.weirlog.deploy.archive;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Run;
import io.weirlog.fixture.FreePorts;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.log.store.StoreException;
import io.weirlog.log.store.StoreLocation;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A SeaweedFS process with one bucket, for tests that need [io.weirlog.deploy.Tool#SEAWEEDFS]. It checks signatures,
/// listens only on the loopback address or that of a test's bridge, and sends no telemetry.
public final class SeaweedFs implements AutoCloseable {
    static final String ACCESS_KEY = "test-access-key";
    static final String SECRET_KEY = "test-secret-key";

    /// The user is no administrator, for whom SeaweedFS would create missing buckets.
    private static final String IDENTITIES = """
            {"identities": [{"name": "weirlog", "actions": ["Read", "Write", "List"],
              "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
            """.formatted(ACCESS_KEY, SECRET_KEY);

    private final Path folder;
    private final String host;
    private final Map<String, Integer> ports = new LinkedHashMap<>();
    private Run run;

    private SeaweedFs(Path folder, String host) throws IOException {
        this.host = host;
        this.folder = folder.toAbsolutePath();
        Files.createDirectories(folder.resolve("data"));
        Files.writeString(folder.resolve("identities.json"), IDENTITIES);
        Files.writeString(
                folder.resolve("credentials"),
                "aws_access_key_id=" + ACCESS_KEY + "\naws_secret_access_key=" + SECRET_KEY + "\n");
        for (var part : List.of("master", "volume", "filer", "s3")) {
            ports.put(part + ".port", FreePorts.next());
            ports.put(part + ".port.grpc", FreePorts.next());
        }
        run = launch();
    }

    /// Returns once the bucket accepts objects.
    public static SeaweedFs start(Path folder) throws IOException, InterruptedException {
        return start(folder, "127.0.0.1");
    }

    public static SeaweedFs start(Path folder, String host) throws IOException, InterruptedException {
        var started = new SeaweedFs(folder, host);
        try {
            started.awaitServing();
            return started;
        } catch (IOException | InterruptedException | RuntimeException | AssertionError e) {
            started.close();
            throw e;
        }
    }

    private Run launch() {
        var command = new ArrayList<>(List.of(
                "weed",
                "-logtostderr=true",
                "server",
                "-dir=" + folder.resolve("data"),
                "-ip=" + host,
                "-ip.bind=" + host,
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.electionTimeout=1s",
                "-master.volumeSizeLimitMB=1024",
                "-volume.max=64",
                "-volume.minFreeSpace=128MiB",
                "-s3",
                "-s3.config=identities.json",
                "-s3.iam=false",
                "-s3.port.iceberg=0"));
        ports.forEach((name, port) -> command.add("-" + name + "=" + port));
        var builder = new ProcessBuilder(command).directory(folder.toFile());
        // It would take credentials, proxies and settings from the environment and the home directory.
        builder.environment().clear();
        builder.environment().put("HOME", folder.toString());
        return Run.of(builder);
    }

    private void awaitServing() throws IOException, InterruptedException {
        var bucket = HttpRequest.newBuilder(address("filer.port").resolve("/buckets/weirlog/"))
                .timeout(Duration.ofSeconds(10))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        run.line(line -> line.contains("Start Seaweed S3 API Server"));
        try (var http = HttpClient.newHttpClient();
                var store = open()) {
            await(() -> "SeaweedFS serves:\n" + run.output(), () -> {
                assertTrue(run.isAlive(), run::output);
                try {
                    http.send(bucket, HttpResponse.BodyHandlers.discarding());
                    store.put("ready", ObjectStore.Body.of(new byte[4096]));
                    store.delete("ready");
                    return true;
                } catch (IOException _) {
                    return false;
                }
            });
        }
    }

    private URI address(String port) {
        return URI.create("http://" + host + ":" + ports.get(port));
    }

    /// Returns the configuration keys that lead a broker or a command to the bucket.
    public Map<String, String> settings() {
        return Map.of(
                "archive.url", "s3://weirlog/archive",
                "archive.s3.endpoint", address("s3.port").toString(),
                "archive.s3.credentials.file", folder.resolve("credentials").toString());
    }

    /// Opens the store that [#settings] name.
    public ObjectStore open() throws StoreException {
        var service = new StoreLocation.Service(
                Optional.of(address("s3.port")),
                "us-east-1",
                true,
                Optional.empty(),
                Duration.ofMinutes(1),
                Optional.empty());
        var credentials = new StoreLocation.Credentials(
                StoreLocation.CredentialSource.FILE, Optional.of(folder.resolve("credentials")));
        return new StoreLocation.Bucket("weirlog", "archive/", service, credentials, StoreLocation.Uploads.DEFAULT)
                .open();
    }

    public void pause() throws InterruptedException {
        run.pause();
    }

    public void resume() throws InterruptedException {
        run.resume();
    }

    /// kill -9.
    public void kill() throws InterruptedException {
        run.kill();
    }

    /// Starts the killed process on its data and ports, and returns once it serves.
    public void restart() throws IOException, InterruptedException {
        run = launch();
        awaitServing();
    }

    @Override
    public void close() throws IOException {
        run.close();
        // SeaweedFS names a Unix socket after each port.
        for (int port : ports.values()) {
            try (var sockets = Files.newDirectoryStream(Path.of("/tmp"), "seaweedfs-*-" + port + ".sock")) {
                for (var socket : sockets) {
                    Files.deleteIfExists(socket);
                }
            }
        }
    }
}
