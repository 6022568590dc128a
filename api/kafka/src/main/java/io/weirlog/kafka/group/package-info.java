@NullMarked
package io.weirlog.kafka.group;

import org.jspecify.annotations.NullMarked;
