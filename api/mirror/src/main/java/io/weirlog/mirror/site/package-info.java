/// The calls to one of the mirror's two clusters. Begin with [Site].
@NullMarked
package io.weirlog.mirror.site;

import org.jspecify.annotations.NullMarked;
