package io.weirlog.server.request;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Metadata;
import io.weirlog.internal.v1.Client;
import io.weirlog.metadata.access.SecretBytes;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.Set;

/// The header that identifies the client on whose behalf a broker makes a call. It is trusted only on calls from this
/// process or from other nodes.
final class ClientHeader implements Metadata.BinaryMarshaller<Optional<ClientIdentity>> {
    private static final Metadata.Key<Optional<ClientIdentity>> KEY =
            Metadata.Key.of("weirlog-client-bin", new ClientHeader());

    private ClientHeader() {}

    static void write(ClientIdentity client, Metadata headers) {
        headers.discardAll(KEY);
        headers.put(KEY, Optional.of(client));
    }

    /// Returns empty if the header is missing or malformed.
    static Optional<ClientIdentity> read(Metadata headers) {
        var found = headers.get(KEY);
        return found == null ? Optional.empty() : found;
    }

    @Override
    public byte[] toBytes(Optional<ClientIdentity> value) {
        var client = value.orElseThrow();
        var message = Client.newBuilder().setClientId(client.clientId()).setListener(client.listener());
        if (client.address().orElse(null) instanceof InetSocketAddress socket) {
            message.setAddress(ByteString.copyFrom(socket.getAddress().getAddress()))
                    .setPort(socket.getPort());
        }
        switch (client.principal()) {
            case ClientIdentity.Principal.Anonymous() -> {}
            case ClientIdentity.Principal.Certificate(var subject) -> message.setCertificateSubject(subject);
            case ClientIdentity.Principal.User user -> {
                message.setUser(user.name()).addAllClaimedRoles(user.claimedRoles());
                user.passwordKey().ifPresent(key -> message.setPasswordKey(ByteString.copyFrom(key.toByteArray())));
                if (user.method() != LoginMethod.FORWARDED) {
                    message.setLoginMethod(user.method().name());
                }
            }
        }
        return message.build().toByteArray();
    }

    @Override
    public Optional<ClientIdentity> parseBytes(byte[] serialized) {
        try {
            var message = Client.parseFrom(serialized);
            var client = ClientIdentity.at(message.getListener(), address(message))
                    .named(message.getClientId())
                    .withSubject(message.getCertificateSubject());
            return Optional.of(message.getUser().isEmpty() ? client : client.provedToBe(user(message)));
        } catch (InvalidProtocolBufferException | UnknownHostException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static ClientIdentity.Principal.User user(Client message) {
        var method = message.getLoginMethod();
        return new ClientIdentity.Principal.User(
                message.getUser(),
                method.isEmpty() ? LoginMethod.FORWARDED : LoginMethod.valueOf(method),
                Set.copyOf(message.getClaimedRolesList()),
                Optional.of(message.getPasswordKey())
                        .filter(key -> !key.isEmpty())
                        .map(key -> SecretBytes.of(key.toByteArray())));
    }

    private static Optional<SocketAddress> address(Client message) throws UnknownHostException {
        return message.getAddress().isEmpty()
                ? Optional.empty()
                : Optional.of(new InetSocketAddress(
                        InetAddress.getByAddress(message.getAddress().toByteArray()), message.getPort()));
    }
}
