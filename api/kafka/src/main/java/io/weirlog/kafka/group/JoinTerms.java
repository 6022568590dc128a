package io.weirlog.kafka.group;

import io.weirlog.coordinator.group.ClassicMetadata;
import io.weirlog.coordinator.group.InstanceId;
import io.weirlog.coordinator.group.OpaqueBytes;
import io.weirlog.kafka.api.BoundedReader;
import io.weirlog.server.request.ClientIdentity;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;

/// Reads the terms of a member that joins a classic group.
final class JoinTerms {
    private JoinTerms() {}

    static ClassicMetadata of(JoinGroupRequestData request, ClientIdentity client) {
        return new ClassicMetadata(
                Optional.ofNullable(request.groupInstanceId()).map(InstanceId::new),
                client.clientId(),
                host(client),
                request.sessionTimeoutMs(),
                // Version 0 has only the session timeout.
                request.rebalanceTimeoutMs() < 0 ? request.sessionTimeoutMs() : request.rebalanceTimeoutMs(),
                request.protocolType(),
                request.protocols().stream()
                        .map(one -> new ClassicMetadata.Protocol(one.name(), OpaqueBytes.of(one.metadata())))
                        .toList(),
                topics(request));
    }

    private static String host(ClientIdentity client) {
        return client.address()
                .filter(InetSocketAddress.class::isInstance)
                .map(address -> ((InetSocketAddress) address).getAddress().getHostAddress())
                .orElse("");
    }

    /// The topics that a consumer reads; empty if they are unknown. Members of other types have other metadata, and so
    /// may assignors that are not Kafka's own.
    private static Set<String> topics(JoinGroupRequestData request) {
        if (!request.protocolType().equals(ConsumerProtocol.PROTOCOL_TYPE)) {
            return Set.of();
        }
        var topics = new TreeSet<String>();
        for (var protocol : request.protocols()) {
            try {
                topics.addAll(subscription(protocol).topics());
            } catch (RuntimeException e) {
                return Set.of();
            }
        }
        return topics;
    }

    private static ConsumerProtocolSubscription subscription(JoinGroupRequestProtocol protocol) {
        var metadata = ByteBuffer.wrap(protocol.metadata());
        var version = ConsumerProtocol.deserializeVersion(metadata);
        return new ConsumerProtocolSubscription(new BoundedReader(metadata), (short)
                Math.min(version, ConsumerProtocolSubscription.HIGHEST_SUPPORTED_VERSION));
    }
}
