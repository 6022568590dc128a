/// `QueueService`, with the calls and streams of workers. Begin with [QueueApi]; [QueueServices] wires the rest.
///
/// A `Work` stream extends the leases of its unsettled jobs ([HeldJobs]), and such an extension writes no record. If a
/// broker cannot read or send leased jobs, it gives their leases back to the coordinator. A stopping broker waits for
/// that for up to a third of `shutdown.grace`. It does not give back the leases of a worker that has vanished, because
/// that worker may still be working.
@NullMarked
package io.weirlog.server.grpc.queue;

import org.jspecify.annotations.NullMarked;
