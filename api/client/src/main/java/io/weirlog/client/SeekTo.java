package io.weirlog.client;

import java.time.Duration;

/// The target of a reset of a group's offset.
public sealed interface SeekTo {
    /// Seeks to a position that does not depend on the committed offset.
    record Position(StartAt position) implements SeekTo {}

    /// Seeks to the first record of this age or younger.
    record Age(Duration age) implements SeekTo {
        public Age {
            Checks.notNegative("age", age);
        }
    }

    /// Shifts the committed offset by `records`, backwards if negative. The result is clamped to the log's range.
    record Shift(long records) implements SeekTo {}

    static SeekTo position(StartAt position) {
        return new Position(position);
    }

    static SeekTo age(Duration age) {
        return new Age(age);
    }

    static SeekTo shift(long records) {
        return new Shift(records);
    }
}
