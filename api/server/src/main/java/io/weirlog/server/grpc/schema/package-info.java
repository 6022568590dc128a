/// The schema registry's gRPC service and its wiring. Begin with [SchemaApi].
@NullMarked
package io.weirlog.server.grpc.schema;

import org.jspecify.annotations.NullMarked;
