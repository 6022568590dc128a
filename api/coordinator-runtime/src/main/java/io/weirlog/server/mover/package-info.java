/// Writes jobs to their topics: at once ([Puts]), when they are due ([DelayMovers]), or when they are dead. Begin with
/// [MoverServices].
@NullMarked
package io.weirlog.server.mover;

import org.jspecify.annotations.NullMarked;
