/// Authentication, authorization and the audit log, for every protocol. Begin with [Authenticator] and [Authorizer].
@NullMarked
package io.weirlog.server.security;

import org.jspecify.annotations.NullMarked;
