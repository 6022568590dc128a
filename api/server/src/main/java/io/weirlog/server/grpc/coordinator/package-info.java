@NullMarked
package io.weirlog.server.grpc.coordinator;

import org.jspecify.annotations.NullMarked;
