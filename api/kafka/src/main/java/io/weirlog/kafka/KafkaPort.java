package io.weirlog.kafka;

import com.google.common.collect.MapMaker;
import io.weirlog.kafka.group.ConsumerMembers;
import io.weirlog.kafka.network.KafkaListener;
import io.weirlog.kafka.records.FetchSessions;
import io.weirlog.kafka.share.ShareGroups;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.listener.ClientListener;
import io.weirlog.server.listener.ClientPort;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.memory.Pool;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;

/// Lets a broker serve clients that speak Kafka's protocol.
public final class KafkaPort implements ClientPort {
    /// The ports of one broker share their groups and sessions. An entry lasts as long as a listener uses it.
    private final Map<ServedBroker.Entries, ShareGroups> shareGroups =
            new MapMaker().weakKeys().weakValues().makeMap();

    private final Map<ServedBroker.Entries, FetchSessions> fetchSessions =
            new MapMaker().weakKeys().weakValues().makeMap();

    private final Map<ServedBroker.Entries, ConsumerMembers> consumerMembers =
            new MapMaker().weakKeys().weakValues().makeMap();

    @Override
    public String name() {
        return ListenerNames.KAFKA;
    }

    @Override
    public ClientListener open(InetSocketAddress address, ServedBroker broker) throws IOException {
        var shares = shareGroups.computeIfAbsent(broker.entries(), _ -> new ShareGroups(broker));
        var sessions = fetchSessions.computeIfAbsent(
                broker.entries(), entries -> new FetchSessions(entries.partitions(), broker.topics()::image));
        var members = consumerMembers.computeIfAbsent(
                broker.entries(),
                _ -> new ConsumerMembers(
                        Pool.CONSUMER_MEMBERS.bytesMax(broker.config()),
                        broker.entries().partitions().account()));
        var handlers = ServedApis.of(broker, broker.authorizer(), shares, sessions, members);
        return new KafkaListener(
                broker.dependencies().network().bootstrap(),
                address,
                KafkaListener.Dependencies.of(
                        broker, handlers, broker.config().network().auth().mode()),
                KafkaListener.Limits.of(broker),
                broker.tls());
    }
}
