package io.weirlog.deploy.chaos.judge;

import io.weirlog.deploy.chaos.judge.Finding.Kind;
import java.util.HashMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// A group gets each record at least once, and repeats only the records since its last commit.
final class GroupRules {
    /// A partition as one group or member reads it.
    private record Cursor(String reader, int partition) {}

    private GroupRules() {}

    static void check(Recording recording, Findings findings) {
        var groupsByMember = new TreeMap<String, String>();
        recording
                .all(Event.Assigned.class)
                .forEach(assigned -> groupsByMember.put(assigned.member(), assigned.group()));
        for (var group : new TreeSet<>(groupsByMember.values())) {
            var read = recording
                    .entries(Entry.Polled.class)
                    .filter(polled -> group.equals(groupsByMember.get(polled.process())))
                    .map(Entry.Polled::value)
                    .collect(Collectors.toSet());
            recording
                    .entries(Entry.FinalRead.class)
                    .filter(stored -> !read.contains(stored.value()))
                    .forEach(stored -> findings.add(
                            Kind.GROUP_SKIPPED,
                            "%s never got offset %d of partition %d",
                            group,
                            stored.offset(),
                            stored.partition()));
        }
        checkCommits(recording, findings);
    }

    /// Only the commits before an assignment bind a member: it may have lost the partition by its first poll.
    private static void checkCommits(Recording recording, Findings findings) {
        var unconfirmed = recording
                .all(Event.Committed.class)
                .filter(commit -> !commit.confirmed())
                .collect(Collectors.toSet());
        var latest = new HashMap<Cursor, Event.Committed>();
        var atAssignment = new HashMap<Cursor, Event.Committed>();
        for (var timed : recording.events()) {
            if (timed.event() instanceof Event.Committed commit && commit.confirmed()) {
                latest.put(new Cursor(commit.group(), commit.partition()), commit);
            } else if (timed.event() instanceof Event.Assigned(var group, var member, var partition)) {
                atAssignment.compute(new Cursor(member, partition), (_, _) -> latest.get(new Cursor(group, partition)));
            } else if (timed.event() instanceof Event.Log(Entry.Positioned(var member, var partition, var offset))) {
                var commit = atAssignment.remove(new Cursor(member, partition));
                if (commit != null
                        && offset < commit.nextOffset()
                        && !unconfirmed.contains(new Event.Committed(commit.group(), partition, offset, false))) {
                    findings.add(
                            Kind.COMMIT_LOST,
                            "%s began partition %d at offset %d after a commit of %d, at %d ms",
                            member,
                            partition,
                            offset,
                            commit.nextOffset(),
                            timed.atMillis());
                }
            }
        }
    }
}
