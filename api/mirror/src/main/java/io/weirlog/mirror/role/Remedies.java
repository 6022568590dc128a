package io.weirlog.mirror.role;

import java.util.Set;

/// An operator's decisions about what a promotion cannot take over.
///
/// @param namesakes these open topics take the delayed jobs of the source's topics with their names, if those have no
///     promoted copy
/// @param acceptsLoss whether to drop the delayed jobs that cannot be put, and to give up the queues that cannot be set
///     up
public record Remedies(Set<String> namesakes, boolean acceptsLoss) {
    public static final Remedies NONE = new Remedies(Set.of(), false);
}
