/// Reads: fetches, consumer streams and offset lookups.
@NullMarked
package io.weirlog.server.grpc.consume;

import org.jspecify.annotations.NullMarked;
