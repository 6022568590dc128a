package io.weirlog.client;

import com.google.protobuf.Empty;
import io.grpc.Attributes;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.CompositeCallCredentials;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.net.ConnectException;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Keeps the calls of one channel in the site for which it was opened. A given address may lead to either site, so
/// each connection to it is first probed with a health check. Thread-safe.
final class SiteGuard implements ClientInterceptor {
    private final SiteFollower sites;
    private final Address address;
    private final int site;
    private final boolean isGiven;
    private final boolean isRehearsal;
    private volatile @Nullable Attributes probed;
    private volatile @Nullable SiteReport reported;

    /// As a [ConnectException], it shows the retries that the call was not sent.
    private static final class WrongSiteException extends ConnectException {
        private static final long serialVersionUID = 1;
        private final boolean hasMoved;

        WrongSiteException(String why, boolean hasMoved) {
            super(why);
            this.hasMoved = hasMoved;
        }
    }

    /// @param site see [SiteFollower#site]
    SiteGuard(SiteFollower sites, ClientConfig config, Address address, int site) {
        this.sites = sites;
        this.address = address;
        this.site = site;
        this.isGiven = config.bootstrap().contains(address);
        this.isRehearsal = config.rehearsal();
    }

    static boolean hasRefused(Throwable failure) {
        return Status.fromThrowable(failure).getCause() instanceof WrongSiteException;
    }

    /// Returns whether a call has failed only because the client has moved since its channel was chosen.
    static boolean hasMoved(Throwable failure) {
        return Status.fromThrowable(failure).getCause() instanceof WrongSiteException wrong && wrong.hasMoved;
    }

    /// Asks for a broker's site, without a login.
    static void probe(Channel channel, BiConsumer<Status, Optional<SiteReport>> done) {
        ClusterGuard.checkHealth(channel, new Metadata(), new ClientCall.Listener<Empty>() {
            private Optional<SiteReport> found = Optional.empty();

            @Override
            public void onHeaders(Metadata headers) {
                found = Optional.of(SiteReport.of(headers));
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                done.accept(status, found);
            }
        });
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        var isGated = site != sites.site() || (isGiven && sites.needsProbe());
        return new SimpleForwardingClientCall<>(next.newCall(method, isGated ? gated(options, next) : options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                super.start(new Reports<>(listener), headers);
            }
        };
    }

    private CallOptions gated(CallOptions options, Channel channel) {
        var login = options.getCredentials();
        var gate = new CallCredentials() {
            @Override
            public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier call) {
                var connection = request.getTransportAttrs();
                if (connection.equals(probed) || site != sites.site()) {
                    sites.whenSurveyed(() -> admit(call));
                } else {
                    probe(channel, (status, found) -> probed(connection, status, found, call));
                }
            }
        };
        return options.withCallCredentials(login == null ? gate : new CompositeCallCredentials(login, gate));
    }

    /// A failed probe stops no production call, because a proxy may pass only Weirlog's own services.
    private void probed(
            Attributes connection, Status status, Optional<SiteReport> found, CallCredentials.MetadataApplier call) {
        if (isRehearsal && found.filter(one -> one.role().equals("REHEARSING")).isEmpty()) {
            refuse(call, found.isPresent() ? "it is not in a rehearsal" : "it did not name its role: " + status, false);
            return;
        }
        found.ifPresent(report -> sites.meet(address, report));
        probed = connection;
        sites.whenSurveyed(() -> admit(call));
    }

    private void admit(CallCredentials.MetadataApplier call) {
        if (site != sites.site()) {
            refuse(call, "the client has moved to the primary", true);
        } else if (sites.isElsewhere(address)) {
            probed = null;
            refuse(call, "it is not the primary", false);
        } else {
            call.apply(new Metadata());
        }
    }

    private static void refuse(CallCredentials.MetadataApplier call, String why, boolean hasMoved) {
        call.fail(Status.UNAVAILABLE.withDescription("wrong site").withCause(new WrongSiteException(why, hasMoved)));
    }

    private final class Reports<R> extends SimpleForwardingClientCallListener<R> {
        Reports(ClientCall.Listener<R> listener) {
            super(listener);
        }

        @Override
        public void onHeaders(Metadata headers) {
            var found = SiteReport.of(headers);
            if (!found.equals(reported)) {
                reported = found;
                sites.meet(address, found);
            }
            super.onHeaders(headers);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (ClusterGuard.isMismatch(status, trailers)) {
                probed = null; // Behind a proxy, the site can change while the connection stays.
            }
            super.onClose(status, trailers);
        }
    }
}
