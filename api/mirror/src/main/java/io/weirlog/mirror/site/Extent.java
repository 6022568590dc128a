package io.weirlog.mirror.site;

import java.util.List;

/// The log start offsets and the high watermarks of a topic, in the order of its partitions.
public record Extent(List<Long> starts, List<Long> ends) {}
