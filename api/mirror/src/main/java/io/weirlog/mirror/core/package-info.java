/// The mirror's decisions, without a clock, a thread or a call. Begin with [MirrorMachine].
@NullMarked
package io.weirlog.mirror.core;

import org.jspecify.annotations.NullMarked;
