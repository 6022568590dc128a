/// `ProducerService`: turns requests into batches, appends or forwards them, and returns the results. Begin with
/// [ProducerApi].
///
/// A failed append has the outcome `NOT_APPENDED` or `UNKNOWN`. The outcome describes only the attempt that failed. It
/// says nothing about an earlier attempt with the same sequence number.
@NullMarked
package io.weirlog.server.grpc.produce;

import org.jspecify.annotations.NullMarked;
