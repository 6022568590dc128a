package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.ServedApi;
import io.weirlog.server.listener.ServedBroker;
import java.util.List;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/// The rows of `ServedApis` about users, rights and quotas.
public final class AccessApis {
    private AccessApis() {}

    public static List<ServedApi<?>> rows(ServedBroker broker) {
        var acls = new AclRequests(broker.entries(), broker.topics());
        var quotas = new QuotaRequests(broker.entries(), broker.topics());
        var passwords = new ScramRequests(broker.entries(), broker.topics());
        return List.of(
                ServedApi.of(ApiKeys.DESCRIBE_ACLS, 1, 3, DescribeAclsRequestData.class, acls::describe),
                ServedApi.of(ApiKeys.CREATE_ACLS, 1, 3, CreateAclsRequestData.class, acls::create),
                ServedApi.of(ApiKeys.DELETE_ACLS, 1, 3, DeleteAclsRequestData.class, acls::delete),
                ServedApi.of(
                        ApiKeys.DESCRIBE_CLIENT_QUOTAS, 0, 1, DescribeClientQuotasRequestData.class, quotas::describe),
                ServedApi.of(ApiKeys.ALTER_CLIENT_QUOTAS, 0, 1, AlterClientQuotasRequestData.class, quotas::alter),
                ServedApi.of(
                        ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
                        0,
                        0,
                        DescribeUserScramCredentialsRequestData.class,
                        passwords::describe),
                ServedApi.of(
                        ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                        0,
                        0,
                        AlterUserScramCredentialsRequestData.class,
                        passwords::alter));
    }
}
