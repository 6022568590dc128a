@NullMarked
package io.weirlog.replication.partition;

import org.jspecify.annotations.NullMarked;
