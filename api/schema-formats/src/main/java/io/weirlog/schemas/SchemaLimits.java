package io.weirlog.schemas;

/// The bounds on users' schemas and records. A refusal states the limit.
public final class SchemaLimits {
    /// The size of one schema's text in UTF-8.
    public static final int TEXT_BYTES_MAX = 512 << 10;

    /// The size of a schema together with all that it references, directly or not.
    public static final int TOTAL_BYTES_MAX = 4 << 20;

    /// The number of schemas that one schema references, directly or not.
    public static final int REFERENCES_MAX = 256;

    /// The nesting of a schema's text, and of a record.
    public static final int DEPTH_MAX = 100;

    /// The work of one comparison. Steps replace a clock, so that every broker gives the same answer.
    public static final int COMPARISON_STEPS_MAX = 1_000_000;

    /// The length of a decoded record, unless the caller allows less.
    public static final int JSON_CHARS_MAX = 16 << 20;

    private SchemaLimits() {}
}
