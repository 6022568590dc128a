/// The gRPC port for clients, and the parts that its services share. Begin with [GrpcListener]. The services are in the
/// packages below; they translate messages and make no decisions.
///
/// A call begins on its connection's network thread, so an interceptor or a listener of a call's context must not
/// block. `ByMethod` chooses where the call continues. `Append` and `Produce` stay on that thread. `CommitOffsets`
/// and `Consume` stay too, and `Fetch` uses it to hand its work to other threads, unless a request is compressed or
/// larger than 8 KiB. `Consume` passes on all but credits and cached reads. All other methods run on virtual threads.
@NullMarked
package io.weirlog.server.grpc;

import org.jspecify.annotations.NullMarked;
