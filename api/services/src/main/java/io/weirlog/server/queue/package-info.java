/// Work queues for every protocol: their coordinators, the offers of partition leaders, and the reading of leased
/// records. Begin with [Queues].
@NullMarked
package io.weirlog.server.queue;

import org.jspecify.annotations.NullMarked;
