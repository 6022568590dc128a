/// Shows a run as one HTML page.
@NullMarked
package io.weirlog.deploy.chaos.report;

import org.jspecify.annotations.NullMarked;
