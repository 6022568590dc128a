/// Checks the mirror's own rights, and copies logins and rights. Begin with [Rights] and [AccessCopy].
@NullMarked
package io.weirlog.mirror.rights;

import org.jspecify.annotations.NullMarked;
