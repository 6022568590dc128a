package io.weirlog.metadata;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.QuorumConfig.Voter;
import io.weirlog.metadata.QuorumDescription.Member;
import io.weirlog.metadata.image.Endpoint;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// Decides where a voter calls the others, and which addresses the Raft log should store (ADR 77).
///
/// Raft counts votes by id, and a voter refuses messages that are meant for another id or cluster. So a wrong address
/// costs only availability, unless it leads to a second node with both ids, such as a voter's former machine.
///
/// @param listed the voters that this node's configuration names
/// @param isFounder whether this node formed the quorum, rather than joined it
public record VoterAddresses(List<Voter> listed, boolean isFounder) {
    private static final Set<String> LOCAL_HOSTS = Set.of("localhost", "127.0.0.1", "::1");

    public VoterAddresses {
        listed = List.copyOf(listed);
    }

    /// Returns where this node calls a voter. A node that has joined uses its list only in place of a local address,
    /// because the list may still name a replaced machine. It ignores an entry with another port, because the list
    /// may have left the port out, or the voter may have been added with a forwarded one.
    public Endpoint route(BrokerId voter, Endpoint stored) {
        return listed(voter)
                .filter(address -> isFounder || (isLocal(stored) && address.port() == stored.port()))
                .orElse(stored);
    }

    /// Returns the voters with the addresses that the active controller should store.
    public List<Voter> corrected(QuorumDescription quorum) {
        return quorum.voters().stream()
                .map(voter -> new Voter(voter.id(), corrected(voter, quorum)))
                .toList();
    }

    /// Returns the corrections that are worth a change of their own. A local address can wait for the next addition.
    public List<Voter> due(QuorumDescription quorum) {
        return quorum.voters().stream()
                .filter(voter -> !corrected(voter, quorum).equals(voter.endpoint()))
                .map(voter -> new Voter(voter.id(), corrected(voter, quorum)))
                .filter(voter -> !isLocal(voter.address()))
                .toList();
    }

    /// Nobody depends on a sole voter's address, so it follows the configuration. One of several gets only a name in
    /// place of a local address, and only if it leads or has answered under that name.
    private Endpoint corrected(Member voter, QuorumDescription quorum) {
        var stored = voter.endpoint();
        return listed(voter.id())
                .filter(address -> quorum.voters().size() == 1
                        ? address.port() != 0
                        : isLocal(stored) && !isLocal(address) && address.port() == stored.port() && voter.isInSync())
                .orElse(stored);
    }

    private Optional<Endpoint> listed(BrokerId id) {
        return listed.stream()
                .filter(voter -> voter.id().equals(id))
                .map(Voter::address)
                .findFirst();
    }

    /// Whether the address leads each caller to its own machine.
    private static boolean isLocal(Endpoint address) {
        return LOCAL_HOSTS.contains(address.host().toLowerCase(Locale.ROOT));
    }
}
