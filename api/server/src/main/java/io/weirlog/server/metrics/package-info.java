@NullMarked
package io.weirlog.server.metrics;

import org.jspecify.annotations.NullMarked;
