/// Compares and copies the records of partitions. Begin with [PartitionStreams].
@NullMarked
package io.weirlog.mirror.copy;

import org.jspecify.annotations.NullMarked;
