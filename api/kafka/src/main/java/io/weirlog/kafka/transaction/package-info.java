@NullMarked
package io.weirlog.kafka.transaction;

import org.jspecify.annotations.NullMarked;
