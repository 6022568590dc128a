@NullMarked
package io.weirlog.server.partition;

import org.jspecify.annotations.NullMarked;
