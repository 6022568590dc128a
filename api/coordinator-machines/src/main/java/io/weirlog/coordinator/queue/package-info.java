/// Work queues: a pure state machine that leases the records of topics to workers. Begin with [QueueMachine].
///
/// A *source* is one partition that a queue reads. A *demand* asks its leader for the next offsets, and an *offer* is
/// the answer. A *take* is a worker's request for jobs. A job is *open* once the [Cursor] has passed it, and until it
/// is finished: it is then in a [Slot], or *parked* in a [Page]. A *mover* copies *dying* jobs to the dead topic, where
/// they become dead *letters*. A *kick* delivers letters again. A *part* is a group of records written atomically.
@NullMarked
package io.weirlog.coordinator.queue;

import org.jspecify.annotations.NullMarked;
