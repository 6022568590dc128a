/// The base classes of handlers, and what handlers of several packages share: the request's context, lookups in the
/// metadata, and Kafka's error codes. Begin with `ApiHandler`.
@NullMarked
package io.weirlog.kafka.api;

import org.jspecify.annotations.NullMarked;
