@NullMarked
package io.weirlog.server.listener;

import org.jspecify.annotations.NullMarked;
