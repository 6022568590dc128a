@NullMarked
package io.weirlog.server.peer;

import org.jspecify.annotations.NullMarked;
