/// Authentication and authorization. Begin with `LoginSession`, the state of one connection's login. Handlers check
/// permissions with `RequestAuthorizer`.
@NullMarked
package io.weirlog.kafka.auth;

import org.jspecify.annotations.NullMarked;
