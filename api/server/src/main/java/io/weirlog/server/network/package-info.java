@NullMarked
package io.weirlog.server.network;

import org.jspecify.annotations.NullMarked;
