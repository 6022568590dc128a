@NullMarked
package io.weirlog.metadata.command;

import org.jspecify.annotations.NullMarked;
