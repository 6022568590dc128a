package io.weirlog.metadata.ratis;

import io.weirlog.common.BrokerId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Decides which connections to other voters to replace. A connection whose peer has moved or vanished otherwise breaks
/// only at the kernel's retransmission timeout, after about 15 minutes.
///
/// A leader reconnects to a voter that has not answered for [#SILENCE_MILLIS_MAX]. A voter without a leader cannot
/// identify the silent peers, so it reconnects to all after [#SEARCH_MILLIS_MAX], which is longer than most elections
/// take. Both repeat this until they get an answer or a leader.
final class SilentVoters {
    static final long SILENCE_MILLIS_MAX = 3_000;
    static final long SEARCH_MILLIS_MAX = 1_500;
    static final long AGAIN_MILLIS = 5_000;

    private final Map<BrokerId, Long> givenUpMillis = new HashMap<>();
    private long searchingSinceMillis;
    private boolean searching;

    /// How a voter sees the others.
    sealed interface Sight {
        /// @param silenceMillis the time since each follower's last response
        record Leads(Map<BrokerId, Long> silenceMillis) implements Sight {}

        /// This node hears from a leader, or does not vote.
        record Follows() implements Sight {}

        record Searches(Set<BrokerId> others) implements Sight {}
    }

    /// @param nowMillis from a monotonic clock
    /// @return whose connections to replace now
    Set<BrokerId> step(long nowMillis, Sight sight) {
        Set<BrokerId> silent = switch (sight) {
            case Sight.Leads leads -> silent(leads);
            case Sight.Follows _ -> Set.of();
            case Sight.Searches searches -> searchedFor(nowMillis) >= SEARCH_MILLIS_MAX ? searches.others() : Set.of();
        };
        searching = sight instanceof Sight.Searches;
        givenUpMillis.keySet().retainAll(silent);
        Set<BrokerId> now = new HashSet<>();
        for (var voter : silent) {
            var before = givenUpMillis.get(voter);
            if (before == null || nowMillis - before >= AGAIN_MILLIS) {
                givenUpMillis.put(voter, nowMillis);
                now.add(voter);
            }
        }
        return now;
    }

    private static Set<BrokerId> silent(Sight.Leads leads) {
        Set<BrokerId> silent = new HashSet<>();
        leads.silenceMillis().forEach((voter, millis) -> {
            if (millis >= SILENCE_MILLIS_MAX) {
                silent.add(voter);
            }
        });
        return silent;
    }

    private long searchedFor(long nowMillis) {
        if (!searching) {
            searchingSinceMillis = nowMillis;
        }
        return nowMillis - searchingSinceMillis;
    }
}
