/// `QueueService`, with the calls and streams of workers. Begin with [QueueApi]; [QueueServices] wires the rest.
@NullMarked
package io.weirlog.server.grpc.queue;

import org.jspecify.annotations.NullMarked;
