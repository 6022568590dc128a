package io.weirlog.kafka;

import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.kafka.api.ApiHandler;
import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.group.ConsumerMembers;
import io.weirlog.kafka.network.HandlerRegistry;
import io.weirlog.kafka.network.KafkaListener;
import io.weirlog.kafka.records.FetchSessions;
import io.weirlog.kafka.share.ShareGroups;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.listener.ClientListener;
import io.weirlog.server.listener.ClientPort;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.memory.Pool;
import io.weirlog.server.security.Authorizer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// Kafka's port of a node from [KafkaSetup]. It remembers the listener that the node opened last.
public final class KafkaSide implements ClientPort {
    private final KafkaPort real = new KafkaPort();
    private final Optional<Authorizer> guard;
    private @Nullable KafkaListener listener;
    private @Nullable ServedBroker broker;

    /// @param guard if present, clients must log in, and it decides their rights
    KafkaSide(Optional<Authorizer> guard) {
        this.guard = guard;
    }

    public static KafkaSide of(TestNode node) {
        return node.protocol(KafkaSide.class);
    }

    /// The id that gRPC clients see, in Kafka's type.
    static Uuid topicId(TestNode node, String topic) {
        return ClusterView.uuid(node.client().admin().describeTopic(topic).id());
    }

    @Override
    public String name() {
        return real.name();
    }

    @Override
    public ClientListener open(InetSocketAddress address, ServedBroker served) throws IOException {
        var opened = guard.isPresent()
                ? new KafkaListener(
                        served.dependencies().network().bootstrap(),
                        address,
                        KafkaListener.Dependencies.of(
                                served,
                                ServedApis.of(
                                        served,
                                        guard.get(),
                                        new ShareGroups(served),
                                        new FetchSessions(served.entries().partitions(), served.topics()::image),
                                        new ConsumerMembers(
                                                Pool.CONSUMER_MEMBERS.bytesMax(served.config()),
                                                served.entries().partitions().account())),
                                AuthMode.ON),
                        KafkaListener.Limits.of(served),
                        served.tls())
                : (KafkaListener) real.open(address, served);
        listener = opened;
        broker = served;
        return opened;
    }

    /// For `bootstrap.servers`.
    public String address() {
        return "127.0.0.1:" + port();
    }

    int port() {
        return Objects.requireNonNull(listener).port();
    }

    HandlerRegistry apis() {
        return Objects.requireNonNull(listener).apis();
    }

    ApiHandler<?, ?> handler(ApiKeys key) {
        return apis().find(key.id).orElseThrow();
    }

    ServedBroker broker() {
        return Objects.requireNonNull(broker);
    }

    MeterRegistry meters() {
        return broker().dependencies().meters();
    }
}
