package io.weirlog.coordinator.group;

import io.weirlog.coordinator.Timetable;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/// Holds the members' sessions and their deadlines.
final class Sessions {
    private final NavigableMap<MemberKey, Session> sessions = new TreeMap<>();
    private final Timetable<MemberKey> deadlines = new Timetable<>();

    Optional<Session> get(MemberKey member) {
        return Optional.ofNullable(sessions.get(member));
    }

    Session getOrBegin(MemberKey member, long nowMillis) {
        return sessions.computeIfAbsent(member, _ -> new Session(nowMillis));
    }

    void end(MemberKey member) {
        sessions.remove(member);
        deadlines.remove(member);
    }

    /// Updates the member's deadline. Call it after every change to the session.
    void schedule(MemberKey member, MemberMetadata metadata) {
        get(member).ifPresent(session -> deadlines.set(member, session.dueAtMillis(metadata)));
    }

    OptionalLong nextMillis() {
        return deadlines.nextMillis();
    }

    /// Returns the members that are due, earliest deadline first.
    List<MemberKey> due(long nowMillis) {
        return deadlines.due(nowMillis);
    }
}
