/// Valid use fills the heap or the open files of a real node. Begin with [io.weirlog.deploy.room.SmallHeapTest].
@NullMarked
package io.weirlog.deploy.room;

import org.jspecify.annotations.NullMarked;
