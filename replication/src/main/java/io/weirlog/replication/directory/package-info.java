@NullMarked
package io.weirlog.replication.directory;

import org.jspecify.annotations.NullMarked;
