@NullMarked
package io.weirlog.kafka.records;

import org.jspecify.annotations.NullMarked;
