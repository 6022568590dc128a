package io.weirlog.server.grpc.consume;

import io.weirlog.common.Offset;
import io.weirlog.v1.Problem;

/// A reader's resolved start offset, or the problem that prevented resolving it.
sealed interface Position {
    record At(Offset offset) implements Position {}

    record Failed(Problem problem) implements Position {}
}
