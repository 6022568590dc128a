/// Typed ids ([TopicPartition], [Offset], [LeaderEpoch]), the check of invariants, and small helpers that several
/// modules need. Nothing here depends on another package of Weirlog.
@NullMarked
package io.weirlog.common;

import org.jspecify.annotations.NullMarked;
