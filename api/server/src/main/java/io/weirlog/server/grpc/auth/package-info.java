@NullMarked
package io.weirlog.server.grpc.auth;

import org.jspecify.annotations.NullMarked;
