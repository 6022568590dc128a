package io.weirlog.schemas;

/// A check that a writer of records may waive.
public enum Leniency {
    /// A float or a double stores the nearest value of a fraction that has too many digits.
    ROUND_FRACTIONS,
    /// A JSON Schema's patterns that cannot be run restrict nothing.
    SKIP_PATTERNS
}
