/// The topic `weirlog-mirror`, which holds a cluster's role and checkpoints. Begin with [MirrorState].
@NullMarked
package io.weirlog.mirror.state;

import org.jspecify.annotations.NullMarked;
