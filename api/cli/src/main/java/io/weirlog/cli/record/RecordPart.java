package io.weirlog.cli.record;

import java.util.Locale;

/// A part of a record that can have a schema. Serializers frame it in this way:
///
/// ```
/// 0 | the schema's id: 4 bytes, big-endian | payload
/// ```
enum RecordPart {
    KEY,
    VALUE;

    static final byte MAGIC = 0;
    static final int PREFIX_BYTES = 1 + Integer.BYTES;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
