/// `GroupsService`: members, offsets and lag of consumer groups. Begin with [GroupsApi]; [GroupServices] wires it.
@NullMarked
package io.weirlog.server.grpc.group;

import org.jspecify.annotations.NullMarked;
