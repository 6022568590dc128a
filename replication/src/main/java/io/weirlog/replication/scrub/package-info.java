@NullMarked
package io.weirlog.replication.scrub;

import org.jspecify.annotations.NullMarked;
