package io.weirlog.server.tls;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Resolves host names that the system accepts but gRPC rejects, such as Docker names with an underscore.
final class OddHostNames extends NameResolverProvider {
    private static final String SCHEME = "weirlog-host";
    private static final int PRIORITY = 5;

    static {
        NameResolverRegistry.getDefaultRegistry().register(new OddHostNames());
    }

    static NettyChannelBuilder channel(String host, int port) {
        return NettyChannelBuilder.forTarget(SCHEME + ":///" + host + ":" + port);
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return PRIORITY;
    }

    @Override
    public String getDefaultScheme() {
        return SCHEME;
    }

    @Override
    public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
        return SCHEME.equals(target.getScheme())
                ? new Lookup(target.getPath().substring(1), Objects.requireNonNull(args.getOffloadExecutor()))
                : null;
    }

    /// Looks the name up at the start, and whenever a connection was lost.
    private static final class Lookup extends NameResolver {
        private final String authority;
        private final Executor executor;
        private @Nullable Listener2 listener;

        Lookup(String authority, Executor executor) {
            this.authority = authority;
            this.executor = executor;
        }

        @Override
        public String getServiceAuthority() {
            return authority;
        }

        @Override
        public void start(Listener2 told) {
            listener = told;
            refresh();
        }

        @Override
        public void refresh() {
            var told = listener;
            if (told != null) {
                executor.execute(() -> lookUp(told));
            }
        }

        private void lookUp(Listener2 told) {
            int colon = authority.lastIndexOf(':');
            int port = Integer.parseInt(authority.substring(colon + 1));
            try {
                var addresses = Arrays.stream(InetAddress.getAllByName(authority.substring(0, colon)))
                        .map(address -> new EquivalentAddressGroup(new InetSocketAddress(address, port)))
                        .toList();
                told.onResult(ResolutionResult.newBuilder()
                        .setAddressesOrError(StatusOr.fromValue(addresses))
                        .build());
            } catch (UnknownHostException e) {
                told.onError(Status.UNAVAILABLE
                        .withDescription("no host of that name is known: " + authority)
                        .withCause(e));
            }
        }

        @Override
        public void shutdown() {
            listener = null;
        }
    }
}
