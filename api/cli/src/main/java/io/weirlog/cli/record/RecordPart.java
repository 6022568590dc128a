package io.weirlog.cli.record;

import java.util.Locale;

/// A part of a record that can have a schema.
enum RecordPart {
    KEY,
    VALUE;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
