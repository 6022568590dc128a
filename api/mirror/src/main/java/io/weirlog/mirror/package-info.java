/// The process that keeps a standby cluster up to date. [Mirror] carries out the decisions of the package `core`.
@NullMarked
package io.weirlog.mirror;

import org.jspecify.annotations.NullMarked;
