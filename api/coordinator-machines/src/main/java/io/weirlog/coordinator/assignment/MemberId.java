package io.weirlog.coordinator.assignment;

import java.util.UUID;

/// Identifies a group member for the lifetime of its process.
public record MemberId(String value) implements Comparable<MemberId> {
    private static final int NAME_CHARS_MAX = 200;

    /// Generates an id that is unique even among members with the same name.
    ///
    /// @param name a human-readable prefix; truncated if it is long
    /// @param random drawn for this member
    public static MemberId drawn(String name, UUID random) {
        return new MemberId(name.substring(0, Math.min(name.length(), NAME_CHARS_MAX)) + "-" + random);
    }

    @Override
    public int compareTo(MemberId that) {
        return value.compareTo(that.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
