package io.weirlog.mirror.site;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.MetadataUtils;
import io.weirlog.client.WeirlogClient;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.SiteStates;
import io.weirlog.server.backup.ServiceCalls;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.DescribeClusterResponse;
import io.weirlog.v1.DescribeRecoveryRequest;
import io.weirlog.v1.DescribeRecoveryResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListTopicsRequest;
import io.weirlog.v1.Problem;
import io.weirlog.v1.RecoveryServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// The calls to one of the two clusters. Thread-safe.
public final class Site extends ServiceCalls {
    private static final Duration ATTEMPT_MAX = Duration.ofSeconds(5);
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private final WeirlogClient client;
    private final boolean rehearses;

    /// @param client should have `sameCluster`, because an address may be redirected to the other site
    public Site(WeirlogClient client) {
        this(client, () -> false);
    }

    /// @param cancelled makes all further calls fail
    public Site(WeirlogClient client, BooleanSupplier cancelled) {
        this(client, cancelled, false);
    }

    private Site(WeirlogClient client, BooleanSupplier cancelled, boolean rehearses) {
        super(marked(client.channel(), rehearses), ATTEMPT_MAX, PATIENCE, cancelled);
        this.client = client;
        this.rehearses = rehearses;
    }

    /// Returns the same calls, which also fail once `cancelled` is true.
    public Site until(BooleanSupplier cancelled) {
        return new Site(client, orCancelled(cancelled), rehearses);
    }

    /// Returns calls that change nothing unless the cluster has a rehearsal.
    public Site rehearsing() {
        return new Site(client, orCancelled(() -> false), true);
    }

    private BooleanSupplier orCancelled(BooleanSupplier cancelled) {
        return () -> {
            checkCancelled();
            return cancelled.getAsBoolean();
        };
    }

    public WeirlogClient client() {
        return client;
    }

    /// Returns a metadata index that includes every change that was acknowledged before the call.
    public long newestIndex() {
        var request = ListTopicsRequest.newBuilder().setPageSize(1).setNewest(true);
        return call(AdminServiceGrpc.getListTopicsMethod(), request.build()).getMetadataIndex();
    }

    /// Repeats a call until the answering broker has the metadata up to `indexMin`.
    public <Q, R> R callFrom(long indexMin, MethodDescriptor<Q, R> method, Q request, ToLongFunction<R> index) {
        return call(
                method,
                request,
                response -> index.applyAsLong(response) >= indexMin ? Stream.empty() : Stream.of(lag()));
    }

    /// Describes the brokers and these topics, with the metadata up to `indexMin`.
    public DescribeClusterResponse cluster(long indexMin, String... topics) {
        return callFrom(
                indexMin,
                ClusterServiceGrpc.getDescribeClusterMethod(),
                DescribeClusterRequest.newBuilder()
                        .addAllTopics(List.of(topics))
                        .build(),
                DescribeClusterResponse::getMetadataIndex);
    }

    /// Checks a broker's claim that a topic does not exist, which a broker that lags makes too.
    ///
    /// @throws ProblemException a transient one, if the topic exists
    public void confirmAbsence(String topic) {
        if (cluster(newestIndex(), topic).getTopicsCount() > 0) {
            throw new ProblemException(lag());
        }
    }

    /// Returns whether the newest metadata have an open recovery.
    public boolean hasOpenRecovery() {
        return callFrom(
                        newestIndex(),
                        RecoveryServiceGrpc.getDescribeRecoveryMethod(),
                        DescribeRecoveryRequest.getDefaultInstance(),
                        DescribeRecoveryResponse::getMetadataIndex)
                .getOpen();
    }

    private static Problem lag() {
        return ServerProblems.unavailable(
                ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE, "a broker's metadata lag behind");
    }

    /// Returns a channel to this broker, or to another one while this one cannot be reached.
    public Channel at(String address) {
        return marked(client.channel(address), rehearses);
    }

    private static Channel marked(Channel channel, boolean rehearses) {
        var headers = new Metadata();
        headers.put(SiteStates.MIRROR_HEADER, "true");
        if (rehearses) {
            headers.put(SiteStates.REHEARSAL_HEADER, "true");
        }
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }
}
