/// Checks the mirror's own rights, and compares those of both clusters. Begin with [Rights].
@NullMarked
package io.weirlog.mirror.rights;

import org.jspecify.annotations.NullMarked;
