package io.weirlog.metadata.image;

/// The inclusive range of feature levels that a node supports. The cluster runs at one level that all its nodes
/// support. That level rises only when a higher one is finalized, so an upgrade can be rolled back until then.
///
/// The constructor does not validate the values. The metadata state machine rejects invalid ranges.
public record FeatureRange(int min, int max) {
    /// The level of the first version, and of each cluster until a higher one is finalized.
    public static final int FIRST_LEVEL = 1;

    /// The range that is assumed for a node that reports none.
    public static final FeatureRange FIRST = new FeatureRange(FIRST_LEVEL, FIRST_LEVEL);

    /// The range that this version supports. Each release has its own level: 1 is 0.1.0, 2 is 0.2.0, and so on.
    public static final FeatureRange SUPPORTED = new FeatureRange(FIRST_LEVEL, 7);

    /// The lowest level at which a broker serves, which is that of the last release. Only the metadata machine and the
    /// readers of stored formats know the levels below it.
    public static final int FLOOR = 6;

    public boolean includes(int level) {
        return min <= level && level <= max;
    }

    @Override
    public String toString() {
        return min == max ? Integer.toString(min) : min + " to " + max;
    }
}
