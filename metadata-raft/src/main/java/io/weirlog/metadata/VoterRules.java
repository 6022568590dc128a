package io.weirlog.metadata;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MembershipResult.Reason;
import io.weirlog.metadata.QuorumDescription.Member;
import io.weirlog.metadata.image.Endpoint;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Decides which changes of the voter set are safe. The rules are pure functions of the active controller's view.
///
/// One voter is added or removed at a time, so that every old majority overlaps every new one. A change must leave a
/// live majority, which survives one more failure if there are enough voters. So while a voter is down, no voter can be
/// added and no healthy voter removed.
public final class VoterRules {
    /// Allows five voters, plus two more during replacements.
    static final int VOTERS_MAX = 7;

    /// A voter that is silent for longer counts as down. A healthy voter answers several heartbeats a second.
    public static final Duration SILENCE_MAX = Duration.ofSeconds(2);

    /// The largest lag of a healthy voter. The same limit applies when a joining node becomes a voter.
    static final long LAG_ENTRIES_MAX = 1_000;

    private VoterRules() {}

    public sealed interface Result {
        /// The change is safe.
        record Allowed() implements Result {}

        /// The voter set is already as requested.
        record Already() implements Result {}

        record Forbidden(Reason reason, String message) implements Result {}
    }

    public static Result add(QuorumDescription quorum, BrokerId id, Endpoint endpoint) {
        var present = quorum.voter(id);
        if (present.isPresent()) {
            var known = present.get().endpoint();
            return known.equals(endpoint)
                    ? new Result.Already()
                    : new Result.Forbidden(
                            Reason.OTHER_ENDPOINT,
                            "node %s votes already, at %s; to change its address, remove it first"
                                    .formatted(id, known));
        }
        if (quorum.voters().size() >= VOTERS_MAX) {
            return new Result.Forbidden(
                    Reason.TOO_MANY_VOTERS, "there are %d voters, the most allowed".formatted(VOTERS_MAX));
        }
        var failing = failing(quorum.voters());
        if (!failing.isEmpty()) {
            return new Result.Forbidden(
                    Reason.QUORUM_AT_RISK,
                    "voter %s is down or behind; bring it back, or remove it, before adding another"
                            .formatted(names(failing)));
        }
        return new Result.Allowed();
    }

    public static Result remove(QuorumDescription quorum, BrokerId id) {
        if (quorum.voter(id).isEmpty()) {
            return new Result.Forbidden(
                    Reason.NOT_A_VOTER,
                    "node %s does not vote; the voters are %s".formatted(id, names(ids(quorum.voters()))));
        }
        var rest =
                quorum.voters().stream().filter(voter -> !voter.id().equals(id)).toList();
        if (rest.isEmpty()) {
            return new Result.Forbidden(Reason.LAST_VOTER, "node %s is the only voter".formatted(id));
        }
        var failing = failing(rest);
        boolean lives = !failing(quorum.voters()).contains(id);
        if (lives && !failing.isEmpty()) {
            return new Result.Forbidden(
                    Reason.QUORUM_AT_RISK,
                    "voter %s is down or behind; bring it back, or remove it first".formatted(names(failing)));
        }
        if (rest.size() - failing.size() < rest.size() / 2 + 1) {
            return new Result.Forbidden(
                    Reason.QUORUM_AT_RISK,
                    "of the voters that would be left, %s are down or behind: too many".formatted(names(failing)));
        }
        return new Result.Allowed();
    }

    private static Set<BrokerId> failing(List<Member> voters) {
        return voters.stream()
                .filter(voter -> !isWell(voter))
                .map(Member::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /// A voter counts only once it has confirmed an entry in this term. Until then its last contact is the time of the
    /// election, and a short log shows no lag.
    public static boolean isWell(Member voter) {
        return voter.progress()
                .filter(progress -> progress.matchEnd() > 0)
                .filter(progress ->
                        progress.lastContact().compareTo(SILENCE_MAX) <= 0 && progress.lagEntries() <= LAG_ENTRIES_MAX)
                .isPresent();
    }

    /// Returns the most up-to-date healthy voter among `candidates`, to which the leader can hand over.
    public static Optional<BrokerId> heir(QuorumDescription quorum, Predicate<BrokerId> candidates) {
        return wellOthers(quorum)
                .filter(voter -> candidates.test(voter.id()))
                .max(Comparator.comparingLong(
                        voter -> voter.progress().orElseThrow().matchEnd()))
                .map(Member::id);
    }

    /// Whether the healthy voters are a majority without the leader.
    public static boolean isLeaderDispensable(QuorumDescription quorum) {
        return 2 * wellOthers(quorum).count() > quorum.voters().size();
    }

    private static Stream<Member> wellOthers(QuorumDescription quorum) {
        return quorum.voters().stream().filter(voter -> !voter.id().equals(quorum.self()) && isWell(voter));
    }

    /// Whether some voter has not answered in this term but has not timed out either. The rules would count it as down.
    public static boolean awaitsFirstAnswer(QuorumDescription quorum) {
        return quorum.voters().stream()
                .flatMap(voter -> voter.progress().stream())
                .anyMatch(progress ->
                        progress.matchEnd() == 0 && progress.lastContact().compareTo(SILENCE_MAX) <= 0);
    }

    private static Set<BrokerId> ids(List<Member> voters) {
        return voters.stream().map(Member::id).collect(Collectors.toCollection(TreeSet::new));
    }

    private static String names(Set<BrokerId> ids) {
        return ids.stream().map(BrokerId::toString).collect(Collectors.joining(", "));
    }
}
