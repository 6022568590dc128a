/// The `topic` commands. Begin with `TopicCommand`. `Reassigner` moves partitions for `topic reassign` and for `broker
/// evacuate`.
@NullMarked
package io.weirlog.cli.topic;

import org.jspecify.annotations.NullMarked;
