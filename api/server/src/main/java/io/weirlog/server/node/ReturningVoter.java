package io.weirlog.server.node;

import io.grpc.StatusRuntimeException;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.VoterHistory;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.inspect.MetadataFiles;
import io.weirlog.metadata.inspect.MetadataFilesException;
import io.weirlog.metadata.quorum.VoterMark;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.controller.VoterCalls;
import io.weirlog.v1.DescribeQuorumRequest;
import io.weirlog.v1.QuorumServiceGrpc;
import io.weirlog.v1.RemoveControllerRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out, before Raft starts, whether the cluster has continued without this voter's history. [HistoryWatch] asks
/// the controllers that do not answer now.
///
/// @param others the other controllers of `controller.quorum`
record ReturningVoter(VoterCalls calls, Path directory, List<NodeConfig.Controller> others) {
    private static final Logger LOG = LoggerFactory.getLogger(ReturningVoter.class);
    private static final long FURTHER_ANSWERS_MILLIS_MAX = 500;
    private static final Duration LEAVE_MAX = Duration.ofSeconds(20);
    private static final long ANSWER_SECONDS_MAX = 5;
    private static final long PAUSE_MILLIS = 200;

    /// Sets [VoterMark#SUPERSEDED] if the cluster has continued. Otherwise returns the voters with another history.
    List<BrokerId> compare() throws IOException {
        var answers = answers();
        if (answers.isEmpty()) {
            return List.of();
        }
        VoterHistory own;
        try {
            own = MetadataFiles.open(directory).history(calls.identity().nodeId());
        } catch (IOException | MetadataFilesException e) {
            LOG.debug("the metadata cannot be compared; the quorum's start reports any damage", e);
            return List.of();
        }
        if (answers.stream().anyMatch(other -> own.against(other) == VoterHistory.Verdict.SUPERSEDED)) {
            VoterMark.SUPERSEDED.set(directory);
            return List.of();
        }
        return answers.stream()
                .filter(other -> own.against(other) == VoterHistory.Verdict.APART)
                .map(VoterHistory::id)
                .toList();
    }

    /// A silent host must not hold up the start, so the active controller's answer suffices.
    private List<VoterHistory> answers() {
        var answers = new CopyOnWriteArrayList<VoterHistory>();
        var enough = new CompletableFuture<Boolean>();
        var all = others.stream()
                .map(other -> calls.ask(other.id(), address(other)).thenAccept(answer -> {
                    answer.ifPresent(answers::add);
                    boolean isActive = answer.filter(VoterHistory::confirmed).isPresent();
                    var _ = enough.completeOnTimeout(
                            true, isActive ? 0 : FURTHER_ANSWERS_MILLIS_MAX, TimeUnit.MILLISECONDS);
                }))
                .toArray(CompletableFuture<?>[]::new);
        var _ = CompletableFuture.allOf(all).whenComplete((_, _) -> enough.complete(true));
        enough.join();
        return List.copyOf(answers);
    }

    /// Asks the quorum to remove this voter, which must not vote without its log. If that fails, the start later
    /// waits for an operator, as after the loss of a disk.
    void leave() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + LEAVE_MAX.toNanos();
        while (others.stream().noneMatch(this::hasLeft) && System.nanoTime() - deadlineNanos < 0) {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
    }

    private boolean hasLeft(NodeConfig.Controller other) {
        int self = calls.identity().nodeId().value();
        calls.connections().retryNow(address(other));
        var service = QuorumServiceGrpc.newBlockingStub(calls.connections().channel(address(other)))
                .withDeadlineAfter(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
        try {
            // Only this call checks that the address leads to the right cluster.
            var active = calls.ask(other.id(), address(other)).join().filter(VoterHistory::confirmed);
            if (active.isEmpty()
                    || !active.get().voters().contains(calls.identity().nodeId())) {
                return active.isPresent();
            }
            // Do not remove a voter that is in sync: it is a replacement that has this node's id.
            var quorum = service.describeQuorum(
                    DescribeQuorumRequest.newBuilder().setActiveOnly(true).build());
            boolean isMissed = quorum.getControllersList().stream()
                    .anyMatch(voter -> voter.getNodeId() == self && voter.hasInSync() && !voter.getInSync());
            if (isMissed) {
                var _ = service.removeController(RemoveControllerRequest.newBuilder()
                        .setNodeId(self)
                        .setSeenCommitEnd(quorum.getCommitEnd())
                        .build());
            }
            return isMissed;
        } catch (StatusRuntimeException | CompletionException e) {
            LOG.debug("controller {} does not remove this one", other.id(), e);
            return false;
        }
    }

    private static Endpoint address(NodeConfig.Controller controller) {
        return new Endpoint(controller.host(), controller.internalPort());
    }
}
