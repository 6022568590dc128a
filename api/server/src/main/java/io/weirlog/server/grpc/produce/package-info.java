/// `ProducerService`: turns requests into batches, appends or forwards them, and returns the results. Begin with
/// [ProducerApi].
@NullMarked
package io.weirlog.server.grpc.produce;

import org.jspecify.annotations.NullMarked;
