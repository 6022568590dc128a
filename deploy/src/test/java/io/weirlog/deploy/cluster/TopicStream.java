package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;

import io.weirlog.client.NewTopic;
import io.weirlog.client.TopicListing;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.deploy.LoadThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;

/// Creates topics one after the other, each with a name of its own, through whichever node answers.
final class TopicStream implements AutoCloseable {
    private static final Duration REQUEST_MAX = Duration.ofSeconds(5);
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final Duration SHOWN_MAX = Duration.ofSeconds(20);
    private static final int MORE = 5;

    private final Set<String> acknowledged = new ConcurrentSkipListSet<>();
    /// Got no answer, so they may be there or not.
    private final Set<String> uncertain = new ConcurrentSkipListSet<>();
    private final LoadThreads threads = new LoadThreads();

    /// @param addresses of the nodes that there are or will be
    TopicStream(List<String> addresses) {
        threads.start("topics", () -> create(addresses));
    }

    private void create(List<String> addresses) {
        var preferred = new ArrayList<>(addresses);
        while (threads.goesOn()) {
            try (var client = WeirlogClient.builder()
                    .bootstrap(preferred)
                    .requestTimeout(REQUEST_MAX)
                    .build()) {
                createSome(client);
            }
            Collections.rotate(preferred, -1);
        }
    }

    private void createSome(WeirlogClient client) {
        for (var number = 0; number < MORE && threads.goesOnAfter(PAUSE); number++) {
            var name = "topic-" + (acknowledged.size() + uncertain.size());
            uncertain.add(name);
            try {
                client.admin().createTopic(new NewTopic(name, 1, 1, Map.of()));
                acknowledged.add(name);
                uncertain.remove(name);
            } catch (WeirlogException e) {
                return;
            }
        }
    }

    /// Waits for more topics, so that each change happens amid topics however slow the machine is.
    void awaitMore() {
        int before = acknowledged.size();
        threads.await("more than " + before + " topics", () -> acknowledged.size() >= before + MORE);
    }

    /// Ends the stream.
    ///
    /// @return how many topics were acknowledged, and how many got no answer
    String finish() {
        threads.finish();
        return acknowledged.size() + " topics acknowledged, " + uncertain.size() + " without an answer";
    }

    /// Asserts that this node shows all acknowledged topics, and none that was never requested. It hears of the last
    /// ones a moment after their creation.
    void assertShownBy(String address) {
        try (var client = WeirlogClient.connect(address)) {
            await(
                    () -> address + " is wrong about " + anomalies(client),
                    SHOWN_MAX,
                    () -> anomalies(client).isEmpty());
        }
    }

    private Set<String> anomalies(WeirlogClient client) {
        var shown = client.admin().listTopics().stream()
                .map(TopicListing::name)
                .filter(name -> name.startsWith("topic-"))
                .collect(Collectors.toCollection(TreeSet::new));
        var anomalies = new TreeSet<>(acknowledged);
        anomalies.removeAll(shown);
        shown.removeAll(acknowledged);
        shown.removeAll(uncertain);
        anomalies.addAll(shown);
        return anomalies;
    }

    @Override
    public void close() {
        threads.close();
    }
}
