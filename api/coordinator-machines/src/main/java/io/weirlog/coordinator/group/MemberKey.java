package io.weirlog.coordinator.group;

import io.weirlog.coordinator.assignment.MemberId;
import java.util.Comparator;

record MemberKey(GroupId group, MemberId member) implements Comparable<MemberKey> {
    private static final Comparator<MemberKey> ORDER =
            Comparator.comparing(MemberKey::group).thenComparing(MemberKey::member);

    @Override
    public int compareTo(MemberKey that) {
        return ORDER.compare(this, that);
    }
}
