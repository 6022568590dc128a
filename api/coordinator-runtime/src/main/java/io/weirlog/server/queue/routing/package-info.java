/// Routes the calls of both protocols to the coordinator of their queue, on any broker. Begin with [RoutedQueues].
@NullMarked
package io.weirlog.server.queue.routing;

import org.jspecify.annotations.NullMarked;
