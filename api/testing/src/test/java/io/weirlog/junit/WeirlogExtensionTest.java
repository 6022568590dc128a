package io.weirlog.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.weirlog.client.WeirlogClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/// Runs the test classes below as JUnit runs those of users, and looks at what they were given.
@Timeout(120)
class WeirlogExtensionTest {
    /// What the tests below have seen, by the name of their class.
    private static final Map<String, Queue<Seen>> SEEN = new ConcurrentHashMap<>();

    private record Seen(String broker, String topic) {}

    private static void saw(Object test, EmbeddedBroker broker, String topic) {
        assertNotNull(broker.client().admin().describeTopic(topic));
        SEEN.computeIfAbsent(test.getClass().getSimpleName(), name -> new ConcurrentLinkedQueue<>())
                .add(new Seen(broker.address(), topic));
    }

    private static List<Seen> seen(Class<?>... tests) {
        return Stream.of(tests)
                .flatMap(test -> SEEN.getOrDefault(test.getSimpleName(), new ConcurrentLinkedQueue<>()).stream())
                .toList();
    }

    private static Set<String> brokers(Class<?>... tests) {
        return seen(tests).stream().map(Seen::broker).collect(Collectors.toSet());
    }

    /// In parallel if there are several.
    private static void run(int succeeding, Class<?>... tests) throws IOException {
        var listener = new SummaryGeneratingListener();
        var request = LauncherDiscoveryRequestBuilder.request()
                .selectors(Stream.of(tests).map(test -> selectClass(test)).toList())
                .configurationParameter("junit.jupiter.execution.parallel.enabled", "true")
                .configurationParameter("junit.jupiter.execution.parallel.mode.classes.default", "concurrent")
                .configurationParameter("junit.jupiter.execution.parallel.config.strategy", "fixed")
                .configurationParameter("junit.jupiter.execution.parallel.config.fixed.parallelism", "2")
                .build();
        LauncherFactory.create().execute(request, listener);
        var summary = listener.getSummary();
        assertEquals(
                List.of(),
                summary.getFailures().stream()
                        .map(failure -> failure.getException())
                        .toList());
        assertEquals(succeeding, summary.getTestsSucceededCount());
        assertEquals(List.of(), EmbeddedBrokerTest.folders(), "data that remain");
    }

    @Test
    void aClassHasOneBrokerAndEachMethodATopic() throws IOException {
        run(3, WithField.class);
        assertEquals(1, brokers(WithField.class, WithField.Inner.class).size());
        var topics = seen(WithField.class, WithField.Inner.class).stream()
                .map(Seen::topic)
                .toList();
        assertEquals(3, Set.copyOf(topics).size(), topics.toString());
        assertThrows(IllegalStateException.class, WithField.broker::client);
    }

    @Test
    void classesInParallelHaveBrokersOfTheirOwn() throws IOException {
        run(2, WithParameters.class, AlsoWithParameters.class);
        assertEquals(2, brokers(WithParameters.class, AlsoWithParameters.class).size());
    }

    @Test
    void classesInParallelMayInheritAField() throws IOException {
        run(2, OneHeir.class, OtherHeir.class);
        assertEquals(1, brokers(OneHeir.class, OtherHeir.class).size());
    }

    @Test
    void aFieldOfTheInstanceIsForOneMethod() throws IOException {
        run(2, WithBrokerOfTheMethod.class);
        assertEquals(2, brokers(WithBrokerOfTheMethod.class).size());
    }

    @Test
    void eachParameterHasATopicOfItsOwn() throws IOException {
        run(1, WithTwoTopics.class);
    }

    /// JUnit creates its one instance before it calls `beforeAll`.
    @Test
    void aClassWithOneInstanceGetsTheBrokerInItsConstructor() throws IOException {
        run(1, WithOneInstance.class);
    }

    @ExtendWith(WeirlogExtension.class)
    static class WithTwoTopics {
        private List<String> topicsBefore = List.of();

        @BeforeEach
        void remember(@TestTopic String orders, @TestTopic String invoices) {
            topicsBefore = List.of(orders, invoices);
        }

        @Test
        void copies(EmbeddedBroker broker, @TestTopic String orders, @TestTopic String invoices) {
            assertNotEquals(orders, invoices);
            assertEquals(topicsBefore, List.of(orders, invoices));
            saw(this, broker, invoices);
        }
    }

    @ExtendWith(WeirlogExtension.class)
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    static class WithOneInstance {
        private final EmbeddedBroker broker;

        WithOneInstance(EmbeddedBroker broker) {
            this.broker = broker;
        }

        @Test
        void runs(@TestTopic String topic) {
            saw(this, broker, topic);
        }
    }

    static class WithField {
        @RegisterExtension
        static final WeirlogExtension broker = WeirlogExtension.create().with("num.partitions", "2");

        private String topicBefore = "";

        @BeforeEach
        void remember(@TestTopic String topic) {
            topicBefore = topic;
        }

        @Test
        void one(@TestTopic String topic) {
            assertEquals(topicBefore, topic);
            saw(this, broker.broker(), topic);
        }

        @Test
        void another(@TestTopic String topic) {
            saw(this, broker.broker(), topic);
        }

        @Nested
        class Inner {
            @Test
            void third(@TestTopic String topic) {
                saw(this, broker.broker(), topic);
            }
        }
    }

    /// Each of two waits for the other: they cannot run one after the other.
    private static void meet(CyclicBarrier both) throws Exception {
        both.await(60, TimeUnit.SECONDS);
    }

    private static final CyclicBarrier WITH_PARAMETERS = new CyclicBarrier(2);

    @ExtendWith(WeirlogExtension.class)
    static class WithParameters {
        @Test
        void writes(EmbeddedBroker broker, WeirlogClient client, @TestTopic String topic) throws Exception {
            meet(WITH_PARAMETERS);
            try (var producer = client.producer()) {
                producer.send(topic, "hello").join();
            }
            assertEquals(1, broker.awaitRecords(topic, 1).size());
            saw(this, broker, topic);
        }
    }

    static class AlsoWithParameters extends WithParameters {}

    private static final CyclicBarrier HEIRS = new CyclicBarrier(2);

    abstract static class Inherited {
        @RegisterExtension
        static final WeirlogExtension broker = WeirlogExtension.create();

        @Test
        void runs(@TestTopic String topic) throws Exception {
            meet(HEIRS);
            saw(this, broker.broker(), topic);
        }
    }

    static class OneHeir extends Inherited {}

    static class OtherHeir extends Inherited {}

    static class WithBrokerOfTheMethod {
        @RegisterExtension
        final WeirlogExtension broker = WeirlogExtension.create();

        @Test
        void one(@TestTopic String topic) {
            saw(this, broker.broker(), topic);
        }

        @Test
        void another(@TestTopic String topic) {
            saw(this, broker.broker(), topic);
        }
    }
}
