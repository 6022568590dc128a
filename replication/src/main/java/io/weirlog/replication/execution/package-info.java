@NullMarked
package io.weirlog.replication.execution;

import org.jspecify.annotations.NullMarked;
