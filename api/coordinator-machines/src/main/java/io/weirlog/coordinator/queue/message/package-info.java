/// The requests and replies of the queue machine, with their values and their validation.
@NullMarked
package io.weirlog.coordinator.queue.message;

import org.jspecify.annotations.NullMarked;
