@NullMarked
package io.weirlog.server.status;

import org.jspecify.annotations.NullMarked;
