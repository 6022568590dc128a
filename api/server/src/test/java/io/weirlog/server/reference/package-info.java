/// Generates the manual's references of the gRPC contract and of its errors.
@NullMarked
package io.weirlog.server.reference;

import org.jspecify.annotations.NullMarked;
