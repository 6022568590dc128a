/// The cluster that the manual recommends, installed from the tarball on machines with a real systemd. Begin with
/// [io.weirlog.deploy.installed.InstalledCluster].
@NullMarked
package io.weirlog.deploy.installed;

import org.jspecify.annotations.NullMarked;
