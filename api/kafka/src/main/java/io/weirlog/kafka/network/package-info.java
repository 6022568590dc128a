@NullMarked
package io.weirlog.kafka.network;

import org.jspecify.annotations.NullMarked;
