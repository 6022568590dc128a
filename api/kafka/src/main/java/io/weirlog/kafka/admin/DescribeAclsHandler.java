package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.server.listener.ServedBroker;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/// Lists the access rules that match a filter.
public final class DescribeAclsHandler extends BrokerHandler<DescribeAclsRequestData, DescribeAclsResponseData> {
    public DescribeAclsHandler(ServedBroker broker) {
        super(broker, ApiKeys.DESCRIBE_ACLS, 1, 3, DescribeAclsResponse::new);
        requires(Operation.DESCRIBE);
    }

    @Override
    protected CompletableFuture<Reply> handle(DescribeAclsRequestData request, RequestContext context) {
        var filter = new AclBindingFilter(
                new ResourcePatternFilter(
                        ResourceType.fromCode(request.resourceTypeFilter()),
                        request.resourceNameFilter(),
                        PatternType.fromCode(request.patternTypeFilter())),
                new AccessControlEntryFilter(
                        request.principalFilter(),
                        request.hostFilter(),
                        AclOperation.fromCode(request.operation()),
                        AclPermissionType.fromCode(request.permissionType())));
        topics.newest().join();
        var found = topics.image()
                .access()
                .rules()
                .map(AclMapping::binding)
                .filter(filter::matches)
                .toList();
        return Reply.now(new DescribeAclsResponseData().setResources(DescribeAclsResponse.aclsResources(found)));
    }
}
