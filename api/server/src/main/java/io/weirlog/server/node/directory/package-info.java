@NullMarked
package io.weirlog.server.node.directory;

import org.jspecify.annotations.NullMarked;
