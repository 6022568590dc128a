package io.weirlog.server.grpc.plan;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.util.function.BiConsumer;

/// Plans the requests of one method.
///
/// @param describe runs the request's checks and describes its effects. It may block, and must change nothing. It runs
///     again at the confirmation, with the pinned request, and must then say the same unless the cluster has changed.
record Planner<Q extends Message, R extends Message>(MethodDescriptor<Q, R> method, BiConsumer<Q, Draft<R>> describe) {}
