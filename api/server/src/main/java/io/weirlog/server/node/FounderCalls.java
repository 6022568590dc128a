package io.weirlog.server.node;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Status;
import io.weirlog.common.BrokerId;
import io.weirlog.common.SafeText;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.controller.VoterCalls;
import io.weirlog.server.peer.BrokerLinks;
import io.weirlog.v1.DescribeQuorumRequest;
import io.weirlog.v1.DescribeQuorumResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.QuorumServiceGrpc;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the other controllers of `controller.quorum` for their quorum, and remembers why an answer was not usable.
final class FounderCalls {
    private static final Logger LOG = LoggerFactory.getLogger(FounderCalls.class);
    private static final Duration ANSWER_MAX = Duration.ofSeconds(1);

    private final VoterCalls calls;
    private final Map<BrokerId, Endpoint> others;
    private final Map<BrokerId, String> troubles = new TreeMap<>();
    /// The controllers whose `cluster.id` has been compared since they last failed to answer.
    private final Set<BrokerId> compared = new HashSet<>();

    /// @param others their internal addresses
    FounderCalls(VoterCalls calls, Map<BrokerId, Endpoint> others) {
        this.calls = calls;
        this.others = others;
    }

    /// Returns the answers of the controllers that have their listed id and this node's `cluster.id`.
    Map<BrokerId, DescribeQuorumResponse> ask() throws InterruptedException {
        var asked = new HashMap<BrokerId, ListenableFuture<DescribeQuorumResponse>>();
        others.forEach((id, address) -> {
            calls.connections().retryNow(address);
            asked.put(
                    id,
                    QuorumServiceGrpc.newFutureStub(calls.connections().channel(address))
                            .withDeadlineAfter(ANSWER_MAX.toMillis(), TimeUnit.MILLISECONDS)
                            .describeQuorum(DescribeQuorumRequest.getDefaultInstance()));
        });
        var answers = new HashMap<BrokerId, DescribeQuorumResponse>();
        for (var other : others.entrySet()) {
            var id = other.getKey();
            var name = "controller " + id + " at " + other.getValue();
            try {
                var answer = Objects.requireNonNull(asked.get(id)).get();
                var mistake = mistake(id, other.getValue(), answer).map(what -> name + " " + what);
                if (mistake.isEmpty()) {
                    troubles.remove(id);
                    answers.put(id, answer);
                } else if (!mistake.get().equals(troubles.put(id, mistake.get()))) {
                    LOG.warn("{}", mistake.get());
                }
            } catch (ExecutionException e) {
                compared.remove(id);
                troubles.put(id, name + " does not answer (" + describe(e) + ")");
            }
        }
        return answers;
    }

    private static String describe(Throwable failure) {
        return Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED
                ? "waited " + ANSWER_MAX.toSeconds() + " s"
                : BrokerLinks.describe(failure);
    }

    /// @throws ExecutionException if the comparison of `cluster.id` got no answer
    private Optional<String> mistake(BrokerId id, Endpoint address, DescribeQuorumResponse answer)
            throws InterruptedException, ExecutionException {
        if (answer.getNodeId() != id.value()) {
            calls.connections().connectAnew(address);
            return Optional.of("answers as node %d: set node.id to %s there, or correct controller.quorum"
                    .formatted(answer.getNodeId(), id));
        }
        if (!compared.contains(id)) {
            try {
                var _ = calls.ask(id, address).get();
                compared.add(id);
            } catch (ExecutionException e) {
                var problem = Problems.fromThrowable(e);
                if (problem.getReason() == ErrorReason.ERROR_REASON_CLUSTER_MISMATCH) {
                    return Optional.of("has the cluster.id %s, and this node has %s: all nodes need the same"
                            .formatted(
                                    SafeText.quoted(problem.getMetadataOrDefault("cluster_id", "")),
                                    SafeText.quoted(calls.identity().clusterId())));
                }
                throw e;
            }
        }
        return Optional.empty();
    }

    /// Returns a clause for each controller that gave no usable answer in the last round, to append to a message.
    String troubles() {
        return troubles.values().stream().map(trouble -> "; " + trouble).collect(Collectors.joining());
    }
}
