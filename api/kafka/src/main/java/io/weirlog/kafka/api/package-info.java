@NullMarked
package io.weirlog.kafka.api;

import org.jspecify.annotations.NullMarked;
