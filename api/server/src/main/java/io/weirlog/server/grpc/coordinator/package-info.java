/// Routes gRPC calls to the coordinator of a group or a transaction, on any broker. Begin with [CoordinatorCalls].
@NullMarked
package io.weirlog.server.grpc.coordinator;

import org.jspecify.annotations.NullMarked;
