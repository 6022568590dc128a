/// `ConsumerService`: fetches, offset lookups and consumer streams. Begin with [ConsumerApi], then [ConsumeStream].
@NullMarked
package io.weirlog.server.grpc.consume;

import org.jspecify.annotations.NullMarked;
