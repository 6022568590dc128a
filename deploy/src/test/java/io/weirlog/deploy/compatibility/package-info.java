/// Programs and data of the released versions go on working.
@NullMarked
package io.weirlog.deploy.compatibility;

import org.jspecify.annotations.NullMarked;
