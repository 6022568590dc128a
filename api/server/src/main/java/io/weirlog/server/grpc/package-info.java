/// The gRPC port for clients, and the parts that its services share. Begin with [GrpcListener]. The services are in the
/// packages below; they translate messages and make no decisions.
@NullMarked
package io.weirlog.server.grpc;

import org.jspecify.annotations.NullMarked;
