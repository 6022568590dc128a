@NullMarked
package io.weirlog.replication.sync;

import org.jspecify.annotations.NullMarked;
