/// [Proxy] starts nginx with the manual's configuration.
@NullMarked
package io.weirlog.deploy.proxy;

import org.jspecify.annotations.NullMarked;
