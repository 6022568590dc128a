/// The steps of `weirlog mirror demote`, `promote` and `status`. Begin with [Demotion] and [Promotion].
@NullMarked
package io.weirlog.mirror.role;

import org.jspecify.annotations.NullMarked;
