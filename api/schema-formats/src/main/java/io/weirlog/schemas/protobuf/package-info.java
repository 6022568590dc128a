/// Protobuf, on Wire's parser and Google's descriptors.
@NullMarked
package io.weirlog.schemas.protobuf;

import org.jspecify.annotations.NullMarked;
