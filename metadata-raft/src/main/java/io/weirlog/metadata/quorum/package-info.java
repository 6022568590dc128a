@NullMarked
package io.weirlog.metadata.quorum;

import org.jspecify.annotations.NullMarked;
