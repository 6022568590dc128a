package io.weirlog.mirror.core;

import java.util.Optional;

/// One reading of both clusters.
///
/// @param begunMillis when it began, in milliseconds since 1970
/// @param begunOffset the end of the target's state at that time
/// @param sourceDemotion present if the source had this demotion from the beginning to the end
/// @param positions were read before the source's topics, and these before their extents (Y3)
/// @param problem why the positions are missing, although they were asked for; otherwise empty
public record Survey(
        long begunMillis,
        long begunOffset,
        Optional<String> sourceDemotion,
        Optional<Positions> positions,
        String problem,
        Sites sites) {

    public record Sites(ClusterView source, ClusterView target) {}

    ClusterView source() {
        return sites.source();
    }

    ClusterView target() {
        return sites.target();
    }
}
