package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.server.fixture.TestNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.jspecify.annotations.Nullable;

/// Kafka's client for administration, in tests.
public final class Admins {
    private Admins() {}

    public static Admin of(TestNode node) {
        return of(node, Map.of());
    }

    static Admin of(TestNode node, Map<String, Object> configs) {
        var all = new HashMap<>(configs);
        all.put("bootstrap.servers", KafkaSide.of(node).address());
        return Admin.create(all);
    }

    public static void create(Admin admin, NewTopic topic) throws InterruptedException, ExecutionException {
        admin.createTopics(List.of(topic)).all().get();
    }

    /// What the client throws to whoever waits for the result.
    public static String refused(Class<? extends Exception> expected, @Nullable KafkaFuture<?> future) {
        var failure = assertThrows(ExecutionException.class, known(future)::get);
        return String.valueOf(assertInstanceOf(expected, failure.getCause()).getMessage());
    }

    /// What the client must have told of.
    public static <T> T known(@Nullable T told) {
        return Objects.requireNonNull(told);
    }
}
