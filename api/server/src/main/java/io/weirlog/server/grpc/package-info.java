@NullMarked
package io.weirlog.server.grpc;

import org.jspecify.annotations.NullMarked;
