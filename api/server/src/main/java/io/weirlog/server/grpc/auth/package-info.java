/// Access control for gRPC calls. Begin with [AuthInterceptor]. `RpcTable` lists the permissions of each method, and
/// [AccessControl] wires it all.
///
/// The services make no access decisions themselves. Calls that return lists or streams ask `CallRights` about each
/// item. A connection remembers its last login, but rights are checked for each call.
///
/// The broker that receives a request from a client authorizes it. If that broker forwards the request, it attaches the
/// client's identity (`ClientHeader`), and the other broker does not check the rights again. `ClientPorts` lists all
/// interceptors in their order.
@NullMarked
package io.weirlog.server.grpc.auth;

import org.jspecify.annotations.NullMarked;
