package io.weirlog.junit;

import io.weirlog.client.ConsumerRecord;
import io.weirlog.client.QueueFigures;
import io.weirlog.client.WeirlogClient;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/// Gives each test class a broker in this process, from before its first test until after its last.
///
/// ```
/// @RegisterExtension
/// static final WeirlogExtension broker = WeirlogExtension.create();
/// ```
///
/// The same works with `@ExtendWith(WeirlogExtension.class)`. Methods get parameters of these types: [EmbeddedBroker],
/// [WeirlogClient], and `String` with [TestTopic]. Test classes that run in parallel do not disturb each other. A field
/// that is not static gives each test method a broker of its own.
public final class WeirlogExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {
    private static final int TOPIC_PREFIX_LENGTH_MAX = 100;

    private final Map<String, String> settings;

    /// The unique ids of the running test classes and methods. The last one to finish stops the broker. A nested class
    /// shares its enclosing class's broker, and several classes may inherit one field.
    private final Set<String> users = new HashSet<>();

    /// The injected topics in parameter order, keyed by the unique id of the test method, or of the class for
    /// class-level parameters.
    private final Map<String, List<String>> topics = new HashMap<>();

    private Optional<EmbeddedBroker> broker = Optional.empty();

    /// JUnit calls this constructor. Other callers use [#create].
    public WeirlogExtension() {
        this(Map.of());
    }

    private WeirlogExtension(Map<String, String> settings) {
        this.settings = Map.copyOf(settings);
    }

    public static WeirlogExtension create() {
        return new WeirlogExtension();
    }

    /// Returns a copy that overrides one node setting, such as `num.partitions`.
    public WeirlogExtension with(String key, String value) {
        var more = new HashMap<>(settings);
        more.put(key, value);
        return new WeirlogExtension(more);
    }

    /// @throws IllegalStateException outside of tests
    public synchronized EmbeddedBroker broker() {
        return broker.orElseThrow(() -> new IllegalStateException("the embedded broker runs during tests only"));
    }

    /// See [EmbeddedBroker#address].
    public String address() {
        return broker().address();
    }

    /// See [EmbeddedBroker#kafkaAddress].
    public String kafkaAddress() {
        return broker().kafkaAddress();
    }

    /// See [EmbeddedBroker#client].
    public WeirlogClient client() {
        return broker().client();
    }

    /// See [EmbeddedBroker#createTopic].
    public String createTopic(int partitions) {
        return broker().createTopic(partitions);
    }

    /// See [EmbeddedBroker#awaitRecords].
    public List<ConsumerRecord> awaitRecords(String topic, int count) {
        return broker().awaitRecords(topic, count);
    }

    /// See [EmbeddedBroker#createQueue].
    public String createQueue() {
        return broker().createQueue();
    }

    /// See [EmbeddedBroker#awaitJobs].
    public QueueFigures awaitJobs(String queue, int count) {
        return broker().awaitJobs(queue, count);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        begin(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        begin(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        end(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        end(context);
    }

    private synchronized void begin(ExtensionContext context) {
        if (broker.isEmpty()) {
            broker = Optional.of(EmbeddedBroker.start(settings));
        }
        users.add(context.getUniqueId());
    }

    /// Also runs if `begin` failed, or was skipped because another extension failed.
    private synchronized void end(ExtensionContext context) {
        topics.remove(context.getUniqueId());
        users.remove(context.getUniqueId());
        if (users.isEmpty()) {
            var last = broker;
            broker = Optional.empty();
            last.ifPresent(EmbeddedBroker::close);
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        var type = parameter.getParameter().getType();
        return type == EmbeddedBroker.class
                || type == WeirlogClient.class
                || (type == String.class && parameter.isAnnotated(TestTopic.class));
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        if (parameter.getDeclaringExecutable() instanceof Constructor) {
            // With a per-class test instance, this runs before `beforeAll`, and `afterAll` is skipped if the
            // constructor fails. JUnit 5.13 and later always close the store.
            begin(context);
            AutoCloseable ending = () -> end(context);
            context.getStore(ExtensionContext.Namespace.create(this)).put(context.getUniqueId(), ending);
        }
        var type = parameter.getParameter().getType();
        if (type == EmbeddedBroker.class) {
            return broker();
        }
        return type == WeirlogClient.class ? client() : topic(topicsBefore(parameter), context);
    }

    private static int topicsBefore(ParameterContext parameter) {
        return (int) Arrays.stream(parameter.getDeclaringExecutable().getParameters(), 0, parameter.getIndex())
                .filter(earlier -> earlier.isAnnotationPresent(TestTopic.class))
                .count();
    }

    private synchronized String topic(int index, ExtensionContext context) {
        var created = topics.computeIfAbsent(context.getUniqueId(), id -> new ArrayList<>());
        while (created.size() <= index) {
            created.add(broker().createTopic(topicPrefix(context), 1));
        }
        return created.get(index);
    }

    /// Returns the test method's name, sanitized and truncated for use in a topic name.
    private static String topicPrefix(ExtensionContext context) {
        var name = context.getTestMethod().map(Method::getName).orElse("topic").replaceAll("[^A-Za-z0-9_-]+", "-");
        return name.substring(0, Math.min(name.length(), TOPIC_PREFIX_LENGTH_MAX));
    }
}
