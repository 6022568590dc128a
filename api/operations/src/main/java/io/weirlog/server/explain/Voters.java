package io.weirlog.server.explain;

import io.weirlog.common.BrokerId;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.explain.text.FindingTexts;
import io.weirlog.server.peer.Contact;
import io.weirlog.v1.Controller;
import io.weirlog.v1.DescribeQuorumResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The voters of the metadata quorum, as the active controller sees them.
///
/// @param all the ids of the controllers that vote
/// @param silent those of them that do not answer, or are far behind
/// @param contacts the Raft addresses of the silent ones, and what the active controller knows of each
public record Voters(List<Integer> all, List<Integer> silent, List<Contact> contacts, Optional<BrokerId> active) {
    public Voters {
        all = List.copyOf(all);
        silent = List.copyOf(silent);
        contacts = List.copyOf(contacts);
    }

    public Voters(List<Integer> all, List<Integer> silent) {
        this(all, silent, List.of(), Optional.empty());
    }

    /// Returns empty unless the response comes from the active controller.
    public static Optional<Voters> of(DescribeQuorumResponse quorum) {
        if (!quorum.hasActiveNodeId() || quorum.getActiveNodeId() != quorum.getNodeId()) {
            return Optional.empty();
        }
        var voters = quorum.getControllersList().stream()
                .filter(controller -> !controller.getJoining())
                .toList();
        var silent = voters.stream()
                .filter(controller -> controller.hasInSync() && !controller.getInSync())
                .toList();
        return Optional.of(new Voters(
                voters.stream().map(Controller::getNodeId).toList(),
                silent.stream().map(Controller::getNodeId).toList(),
                silent.stream().map(Voters::contact).toList(),
                Optional.of(new BrokerId(quorum.getActiveNodeId()))));
    }

    private static Contact contact(Controller voter) {
        var progress = voter.getProgress();
        var silence = Duration.ofMillis(ProtoTimes.millis(progress.getSinceLastContact()));
        return new Contact(
                new BrokerId(voter.getNodeId()),
                voter.getAddress(),
                voter.hasProgress()
                        ? "raft.port has not answered for " + FindingTexts.time(silence) + ", with a lag of "
                                + progress.getLagEntries()
                        : "raft.port has not answered");
    }

    /// Returns the silent voters if stopping `node` as well would leave no majority, otherwise an empty list.
    /// One of two healthy voters may stop, like a sole voter, because no wait would make that safer.
    public List<Integer> againstStopOf(int node) {
        if (!all.contains(node) || silent.contains(node) || silent.isEmpty()) {
            return List.of();
        }
        int left = all.size() - silent.size() - 1;
        return left > all.size() / 2 ? List.of() : silent;
    }
}
