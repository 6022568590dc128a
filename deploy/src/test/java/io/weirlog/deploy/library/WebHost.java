package io.weirlog.deploy.library;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Run;
import io.weirlog.fixture.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/// A web server under load. It answers `POST /records/ID` with 200 once it has written the id to its topic.
final class WebHost implements AutoCloseable {
    private static final int CALLERS = 4;
    private static final int PROGRESS_REQUESTS = 100;
    private static final Duration WAIT_MAX = Duration.ofMinutes(2);

    final String topic;
    final Run process;
    final Set<String> succeeded = ConcurrentHashMap.newKeySet();
    /// The other answers, by id.
    final Map<String, String> refused = new ConcurrentHashMap<>();
    /// The requests that the stopping web server answered with its own error page, as Tomcat can.
    final Set<String> turnedAway = ConcurrentHashMap.newKeySet();

    private final int port = FreePorts.next();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final AtomicInteger requests = new AtomicInteger();
    private final List<Thread> callers = new ArrayList<>();
    private volatile boolean stopping;

    WebHost(Installation installation, String topic, String command) {
        this.topic = topic;
        process = installation.launch("export PORT=%d WEIRLOG_TOPIC=%s; exec %s".formatted(port, topic, command));
    }

    void awaitReady() {
        awaitThat("is ready", () -> {
            try {
                return call("GET", "/ready").statusCode() == 200;
            } catch (IOException | InterruptedException e) {
                return false;
            }
        });
    }

    void startLoad() {
        for (int i = 0; i < CALLERS; i++) {
            callers.add(Thread.startVirtualThread(this::callUntilGone));
        }
    }

    private void callUntilGone() {
        try {
            while (true) {
                var id = Integer.toString(requests.incrementAndGet());
                var answer = call("POST", "/records/" + id);
                if (answer.statusCode() == 200) {
                    succeeded.add(id);
                } else if (stopping
                        && answer.statusCode() == 400
                        && answer.body().startsWith("<!doctype html>")) {
                    turnedAway.add(id);
                } else {
                    refused.put(id, answer.statusCode() + " " + answer.body());
                }
            }
        } catch (IOException | InterruptedException e) {
            System.out.println(topic + ": a caller has stopped: " + e);
        }
    }

    private HttpResponse<String> call(String method, String path) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(WAIT_MAX);
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /// Waits until all earlier requests are answered, and many new ones have succeeded.
    void awaitProgress() {
        int begun = requests.get();
        int goal = succeeded.size() + PROGRESS_REQUESTS;
        awaitThat("answers with success", () -> succeeded.size() >= goal);
        for (int number = 1; number <= begun; number++) {
            var id = Integer.toString(number);
            awaitThat("answers request " + id, () -> succeeded.contains(id) || refused.containsKey(id));
        }
    }

    void awaitThat(String what, BooleanSupplier condition) {
        await(
                () -> topic + " " + what + "\n"
                        + refused.values().stream().distinct().limit(5).toList() + process.output(),
                WAIT_MAX,
                () -> {
                    assertTrue(process.isAlive() && callers.stream().allMatch(Thread::isAlive), process::output);
                    return condition.getAsBoolean();
                });
    }

    void terminate() {
        stopping = true;
        process.terminate();
    }

    /// Returns the exit code, once the last answer has been counted.
    int awaitExit() throws InterruptedException {
        int code = process.exitCode();
        for (var caller : callers) {
            assertTrue(caller.join(WAIT_MAX), topic + " has left a process that still answers");
        }
        return code;
    }

    @Override
    public void close() {
        process.close();
        http.shutdownNow();
    }
}
