/// Workloads that outlast any outage and record their histories. They judge nothing. Begin with `Loads`.
@NullMarked
package io.weirlog.deploy.chaos.load;

import org.jspecify.annotations.NullMarked;
