/// The gRPC port for clients, and the parts that its services share. Begin with [GrpcListener]. The services are in the
/// packages below; they translate messages and make no decisions.
///
/// A call begins on its connection's network thread, so an interceptor or a listener of a call's context must not
/// block. `ByMethod` chooses where the call continues. `Append` and `Produce` stay on that thread. `CommitOffsets`
/// stays too, and `Fetch` and `Consume` use it to hand their work to other threads, unless a request is compressed or
/// larger than 8 KiB. The requests on a `Consume` stream, and all other methods, run on virtual threads.
@NullMarked
package io.weirlog.server.grpc;

import org.jspecify.annotations.NullMarked;
