package io.weirlog.pool;

/// Selects the tests of a run.
enum Tier {
    QUICK("!long & !slow"),
    SLOW("!long"),
    LONG("long"),
    /// Tests that the user has named run one at a time. They have no deadline, because options can lengthen them.
    NAMED("any() | none()");

    /// A tag expression of JUnit.
    final String tags;

    Tier(String tags) {
        this.tags = tags;
    }
}
