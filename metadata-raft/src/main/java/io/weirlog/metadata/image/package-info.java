@NullMarked
package io.weirlog.metadata.image;

import org.jspecify.annotations.NullMarked;
