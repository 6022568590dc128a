package io.weirlog.client;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Opens servers and connections without TLS. The caller closes them.
final class Loopback {
    private Loopback() {}

    static Server serve(BindableService... services) throws IOException {
        var server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        List.of(services).forEach(server::addService);
        return server.build().start();
    }

    static Connections connections(InMemoryBroker broker, Optional<ClientLogin> login) {
        return new Connections(new ClientConfig(
                List.of(Address.parse(broker.address())),
                false,
                false,
                false,
                "test",
                Duration.ofSeconds(20),
                Duration.ofMinutes(1),
                1 << 20,
                Optional.empty(),
                login,
                Tracing.OFF));
    }
}
