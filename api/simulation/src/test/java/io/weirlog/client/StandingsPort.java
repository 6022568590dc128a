package io.weirlog.client;

import io.weirlog.v1.WatchBrokersResponse;
import java.util.List;
import java.util.Set;

/// The simulator's way into the Java client's view of the brokers.
public record StandingsPort(Set<Integer> fenced, Set<Integer> shunned) {
    /// @param messages the last message of each open watch
    public static StandingsPort of(List<WatchBrokersResponse> messages) {
        var standings = Standings.of(messages);
        return new StandingsPort(standings.fenced(), standings.shunned());
    }
}
