/// The file operations that a log needs. Begin with [Storage], the port. [FileStorage] implements it on the real disk,
/// and tests implement it with a disk that fails.
@NullMarked
package io.weirlog.log.storage;

import org.jspecify.annotations.NullMarked;
