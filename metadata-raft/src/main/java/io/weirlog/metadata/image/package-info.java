/// Immutable values that describe brokers, controllers, topics and partitions. Begin with [PartitionImage].
@NullMarked
package io.weirlog.metadata.image;

import org.jspecify.annotations.NullMarked;
