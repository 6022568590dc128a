/// Copies the positions of groups and queues, and the delayed jobs. Begin with [Readers].
@NullMarked
package io.weirlog.mirror.readers;

import org.jspecify.annotations.NullMarked;
