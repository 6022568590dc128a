/// The libraries and the console behind nginx and HAProxy. [Proxy] starts these with the manual's configurations.
@NullMarked
package io.weirlog.deploy.proxy;

import org.jspecify.annotations.NullMarked;
