@NullMarked
package io.weirlog.kafka.admin;

import org.jspecify.annotations.NullMarked;
