package io.weirlog.server.grpc.consume;

import io.weirlog.common.Offset;
import io.weirlog.v1.Problem;

/// Where a reader begins, or what is wrong with that.
sealed interface Position {
    record At(Offset offset) implements Position {}

    record Failed(Problem problem) implements Position {}
}
