package io.weirlog.server.controller;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.DescribeVoterRequest;
import io.weirlog.internal.v1.DescribeVoterResponse;
import io.weirlog.internal.v1.VoterServiceGrpc;
import io.weirlog.metadata.MetadataUnavailableException;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.VoterHistory;
import io.weirlog.metadata.codec.HistoryCodec;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.quorum.MetadataQuorum;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.v1.DescribeQuorumRequest;
import io.weirlog.v1.DescribeQuorumResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.QuorumServiceGrpc;
import io.weirlog.wire.Problems;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The client and server sides of `weirlog.internal.v1.VoterService`.
public record VoterCalls(NodeIdentity identity, NodeConnections connections) {
    private static final Logger LOG = LoggerFactory.getLogger(VoterCalls.class);
    private static final long ANSWER_MILLIS_MAX = 3_000;

    public ServerServiceDefinition definition(MetadataQuorum own) {
        return new ServiceBuilder(VoterServiceGrpc.getServiceDescriptor())
                .async(VoterServiceGrpc.getDescribeVoterMethod(), request -> {
                    identity.require(request.getCaller());
                    var confirmed = own.role() instanceof QuorumRole.Active
                            ? own.newestIndex().handle((_, failure) -> failure == null)
                            : CompletableFuture.completedFuture(false);
                    return confirmed.thenApply(isConfirmed -> encoded(history(own, isConfirmed)));
                })
                .build();
    }

    /// Returns the service of a controller that has no history yet. It only refuses calls for another node or cluster.
    public BindableService withoutMetadata() {
        return new VoterServiceGrpc.VoterServiceImplBase() {
            @Override
            public void describeVoter(DescribeVoterRequest request, StreamObserver<DescribeVoterResponse> response) {
                response.onError(identity.check(request.getCaller())
                        .map(Problems::toStatus)
                        .orElseGet(Status.UNIMPLEMENTED::asRuntimeException));
            }
        };
    }

    private static VoterHistory history(MetadataQuorum own, boolean confirmed) {
        try {
            return own.history(confirmed);
        } catch (MetadataUnavailableException | IllegalStateException _) {
            throw new ProblemException(Problems.problem(
                    Status.Code.UNAVAILABLE,
                    ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE,
                    "this controller has stopped"));
        }
    }

    /// Fails if the node does not answer. Completes empty if it has no metadata yet.
    public CompletableFuture<Optional<VoterHistory>> ask(BrokerId voter, Endpoint address) {
        var request = DescribeVoterRequest.newBuilder()
                .setCaller(identity.callerTo(voter))
                .build();
        return ServiceBuilder.<DescribeVoterResponse>responseOf(
                        response -> VoterServiceGrpc.newStub(connections.channel(address))
                                .withDeadlineAfter(ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS)
                                .describeVoter(request, response))
                .thenApply(answer -> decoded(voter, answer))
                .exceptionallyCompose(failure -> Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure));
    }

    /// As [#ask], and then also fetches that voter's view of the quorum.
    public CompletableFuture<Optional<VoterAnswer>> askWithQuorum(BrokerId voter, Endpoint address) {
        return ask(voter, address)
                .thenCompose(history -> history.isEmpty()
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : describeQuorum(address)
                                .thenApply(quorum -> Optional.of(new VoterAnswer(history.get(), quorum))));
    }

    /// Completes with an empty view if the call fails, so that the history still counts.
    private CompletableFuture<DescribeQuorumResponse> describeQuorum(Endpoint address) {
        return ServiceBuilder.<DescribeQuorumResponse>responseOf(
                        response -> QuorumServiceGrpc.newStub(connections.channel(address))
                                .withDeadlineAfter(ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS)
                                .describeQuorum(DescribeQuorumRequest.getDefaultInstance(), response))
                .exceptionally(_ -> DescribeQuorumResponse.getDefaultInstance());
    }

    private static DescribeVoterResponse encoded(VoterHistory own) {
        return DescribeVoterResponse.newBuilder()
                .setTerm(own.term())
                .addAllVoterNodeIds(own.voters().stream().map(BrokerId::value).toList())
                .setHistory(HistoryCodec.encoded(own.history()))
                .setMetadataIndex(own.index())
                .setConfirmed(own.confirmed())
                .build();
    }

    private static Optional<VoterHistory> decoded(BrokerId voter, DescribeVoterResponse answer) {
        try {
            return Optional.of(new VoterHistory(
                    voter,
                    answer.getTerm(),
                    answer.getVoterNodeIdsList().stream().map(BrokerId::new).toList(),
                    HistoryCodec.decoded(answer.getHistory()),
                    answer.getMetadataIndex(),
                    answer.getConfirmed()));
        } catch (MalformedRecordException e) {
            LOG.warn("controller {} has sent an invalid history: {}", voter, e.getMessage());
            return Optional.empty();
        }
    }
}
