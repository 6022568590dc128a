/// Code that both ends of a gRPC call need. Begin with [DataPlane], whose marshallers carry record batches past
/// protobuf. [Problems] converts errors, and [ScramKeys] has the functions of a password login.
@NullMarked
package io.weirlog.wire;

import org.jspecify.annotations.NullMarked;
