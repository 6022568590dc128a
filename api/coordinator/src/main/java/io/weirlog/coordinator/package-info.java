@NullMarked
package io.weirlog.coordinator;

import org.jspecify.annotations.NullMarked;
