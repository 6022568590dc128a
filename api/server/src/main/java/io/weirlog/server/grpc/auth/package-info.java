/// Access control for gRPC calls. Begin with [AuthInterceptor]. `RpcTable` lists the permissions of each method, and
/// [AccessControl] wires it all.
@NullMarked
package io.weirlog.server.grpc.auth;

import org.jspecify.annotations.NullMarked;
