@NullMarked
package io.weirlog.server.grpc.group;

import org.jspecify.annotations.NullMarked;
