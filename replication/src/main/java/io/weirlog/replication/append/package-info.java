@NullMarked
package io.weirlog.replication.append;

import org.jspecify.annotations.NullMarked;
