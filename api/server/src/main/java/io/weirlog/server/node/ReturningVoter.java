package io.weirlog.server.node;

import io.grpc.StatusRuntimeException;
import io.weirlog.metadata.VoterHistory;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.inspect.MetadataFiles;
import io.weirlog.metadata.inspect.MetadataFilesException;
import io.weirlog.metadata.quorum.VoterMark;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.controller.VoterAnswer;
import io.weirlog.server.controller.VoterCalls;
import io.weirlog.v1.DescribeQuorumRequest;
import io.weirlog.v1.QuorumServiceGrpc;
import io.weirlog.v1.RemoveControllerRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out, before Raft starts, whether the cluster has continued without this voter's history or its directory went
/// back, and takes such a voter out of the quorum. [HistoryWatch] asks the controllers that do not answer now.
///
/// @param others the other controllers of `controller.quorum`
record ReturningVoter(VoterCalls calls, Path directory, List<NodeConfig.Controller> others) {
    private static final Logger LOG = LoggerFactory.getLogger(ReturningVoter.class);
    private static final long FURTHER_ANSWERS_MILLIS_MAX = 500;
    private static final Duration ELECTION_MAX = Duration.ofSeconds(5);
    private static final Duration LEAVE_MAX = Duration.ofSeconds(20);
    private static final long ANSWER_SECONDS_MAX = 5;
    private static final long PAUSE_MILLIS = 200;

    /// Sets [VoterMark#SUPERSEDED] if this voter must give up its metadata. Otherwise fills the findings.
    void compare(VoterFindings findings) throws IOException, InterruptedException {
        var answers = answers();
        if (answers.isEmpty()) {
            return;
        }
        VoterHistory own;
        OptionalLong logEnd;
        try {
            var files = MetadataFiles.open(directory);
            own = files.history(calls.identity().nodeId());
            logEnd = files.logEnd();
        } catch (IOException | MetadataFilesException e) {
            LOG.debug("the metadata cannot be compared; the quorum's start reports any damage", e);
            return;
        }
        long deadlineNanos = System.nanoTime() + ELECTION_MAX.toNanos();
        while (expectsActive(own, answers) && System.nanoTime() - deadlineNanos < 0) {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            answers = answers();
        }
        if (answers.stream().anyMatch(answer -> supersedes(answer, own, logEnd))) {
            VoterMark.SUPERSEDED.set(directory);
            return;
        }
        for (var answer : answers) {
            if (own.against(answer.history()) == VoterHistory.HistoryVerdict.SAME) {
                findings.committed(own, answer);
            } else {
                findings.apart().add(answer.history().id());
            }
        }
    }

    /// Whether no active controller has answered yet, although the others follow one or can elect one without this
    /// voter. Only its answer shows an older copy, which would otherwise start and then stop.
    private static boolean expectsActive(VoterHistory own, List<VoterAnswer> answers) {
        var running = answers.stream()
                .filter(other -> own.voters().contains(other.history().id())
                        && own.against(other.history()) == VoterHistory.HistoryVerdict.SAME)
                .map(VoterAnswer::quorum)
                .toList();
        boolean followOne = running.stream()
                .anyMatch(view -> view.hasActiveNodeId()
                        && view.getActiveNodeId() != view.getNodeId()
                        && view.getActiveNodeId() != own.id().value());
        return (followOne || 2 * running.size() > own.voters().size())
                && answers.stream().noneMatch(answer -> answer.history().confirmed());
    }

    private static boolean supersedes(VoterAnswer answer, VoterHistory own, OptionalLong logEnd) {
        var verdict = own.against(answer.history());
        if (verdict == VoterHistory.HistoryVerdict.SAME
                && logEnd.isPresent()
                && answer.showsLossOf(own.id(), own.term(), logEnd.getAsLong())) {
            LOG.warn(
                    "this controller's metadata are an older copy: it has acknowledged entry {} to controller {}, and"
                            + " no longer has it. It leaves the quorum, and joins again (M1)",
                    logEnd.getAsLong(),
                    answer.history().id());
            return true;
        }
        return verdict == VoterHistory.HistoryVerdict.SUPERSEDED;
    }

    /// A silent host must not hold up the start, so the active controller's answer suffices.
    private List<VoterAnswer> answers() {
        var answers = new CopyOnWriteArrayList<VoterAnswer>();
        var enough = new CompletableFuture<Boolean>();
        var all = others.stream()
                .map(other -> calls.askWithQuorum(other.id(), address(other)).thenAccept(answer -> {
                    answer.ifPresent(answers::add);
                    boolean isActive =
                            answer.filter(one -> one.history().confirmed()).isPresent();
                    var _ = enough.completeOnTimeout(
                            true, isActive ? 0 : FURTHER_ANSWERS_MILLIS_MAX, TimeUnit.MILLISECONDS);
                }))
                .toArray(CompletableFuture<?>[]::new);
        var _ = CompletableFuture.allOf(all).whenComplete((_, _) -> enough.complete(true));
        enough.join();
        return List.copyOf(answers);
    }

    /// Repeats [#tryToLeave] for a while, and returns whether it has succeeded.
    boolean leave() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + LEAVE_MAX.toNanos();
        while (!tryToLeave()) {
            if (System.nanoTime() - deadlineNanos >= 0) {
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
        return true;
    }

    /// Asks the quorum to remove this voter, which must not vote without its log. Raft must not run on this node: the
    /// removal then commits only once a majority of the others has every committed entry.
    boolean tryToLeave() {
        return others.stream().anyMatch(this::hasLeft);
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
