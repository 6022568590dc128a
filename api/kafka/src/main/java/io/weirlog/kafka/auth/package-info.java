@NullMarked
package io.weirlog.kafka.auth;

import org.jspecify.annotations.NullMarked;
