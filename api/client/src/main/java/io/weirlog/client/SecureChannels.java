package io.weirlog.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.weirlog.tls.TlsContext;
import io.weirlog.tls.TlsFileException;
import io.weirlog.tls.TlsKeys;
import javax.net.ssl.SSLException;

/// Makes channels that speak TLS. Thread-safe.
final class SecureChannels {
    private static final DeferredLog LOG = new DeferredLog(SecureChannels.class);

    private final TlsKeys keys;
    private final TlsContext context;

    /// @throws IllegalArgumentException if a TLS file is unusable; the message names the file and the remedy
    SecureChannels(TlsOptions options) {
        try {
            keys = TlsKeys.open(options.files());
            context = new TlsContext(
                    keys,
                    GrpcSslContexts.configure(
                            SslContextBuilder.forClient()
                                    .keyManager(keys.keyManager())
                                    .trustManager(keys.trustManager())
                                    .protocols(options.versionMin().protocols()),
                            SslProvider.JDK));
        } catch (TlsFileException | SSLException e) {
            throw new IllegalArgumentException("TLS: " + e.getMessage(), e);
        }
    }

    NettyChannelBuilder to(Address address, Runnable onSlowFrame) {
        return TunedNegotiator.tls(address.channel(), context, onSlowFrame, this::reload)
                .intercept(new EngineFallback());
    }

    private void reload() {
        if (keys.reload() instanceof TlsKeys.Reload.Failed failed) {
            LOG.warn("the TLS files have changed but cannot be used; keeping the old ones: {}", failed.message());
        }
    }

    /// Switches to the JDK's TLS engine if BoringSSL cannot connect, before the caller sees the error and reconnects.
    private final class EngineFallback implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    super.start(watching(listener), headers);
                }
            };
        }

        private <R> ClientCall.Listener<R> watching(ClientCall.Listener<R> listener) {
            return new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onClose(Status status, Metadata trailers) {
                    if (TlsContext.needsJdk(status.getCause())) {
                        LOG.debug("BoringSSL cannot connect; using the JDK's TLS from now on", status.getCause());
                        context.fallBackToJdk();
                    }
                    super.onClose(status, trailers);
                }
            };
        }
    }
}
