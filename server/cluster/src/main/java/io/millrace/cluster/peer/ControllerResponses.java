package io.millrace.cluster.peer;

import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.AddRaftVoterResponse;
import io.millrace.protocol.message.AllocateProducerIdsResponse;
import io.millrace.protocol.message.AlterBalanceResponse;
import io.millrace.protocol.message.AlterClientQuotasResponse;
import io.millrace.protocol.message.AlterConfigsResponse;
import io.millrace.protocol.message.AlterMembershipsResponse;
import io.millrace.protocol.message.AlterPartitionReassignmentsResponse;
import io.millrace.protocol.message.AlterPartitionResponse;
import io.millrace.protocol.message.AlterTrashResponse;
import io.millrace.protocol.message.AlterUserScramCredentialsResponse;
import io.millrace.protocol.message.AssignReplicasToDirsResponse;
import io.millrace.protocol.message.BrokerHeartbeatResponse;
import io.millrace.protocol.message.BrokerRegistrationResponse;
import io.millrace.protocol.message.CheckStopResponse;
import io.millrace.protocol.message.ControllerRegistrationResponse;
import io.millrace.protocol.message.CreateAclsResponse;
import io.millrace.protocol.message.CreatePartitionsResponse;
import io.millrace.protocol.message.CreateTopicsResponse;
import io.millrace.protocol.message.DeleteAclsResponse;
import io.millrace.protocol.message.DeleteTopicsResponse;
import io.millrace.protocol.message.DescribeBalanceResponse;
import io.millrace.protocol.message.DescribeQuorumResponse;
import io.millrace.protocol.message.DropTableResponse;
import io.millrace.protocol.message.ElectLeadersResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.IncrementalAlterConfigsResponse;
import io.millrace.protocol.message.ListPartitionReassignmentsResponse;
import io.millrace.protocol.message.PurgeTopicResponse;
import io.millrace.protocol.message.RemoveRaftVoterResponse;
import io.millrace.protocol.message.UnregisterBrokerResponse;
import io.millrace.protocol.message.UnregisterControllerResponse;
import io.millrace.protocol.message.UpdateFeaturesResponse;
import io.millrace.protocol.message.WriteDelegationTokenResponse;
import io.millrace.protocol.message.WriteMirrorResponse;
import io.millrace.protocol.message.WriteTablesResponse;
import java.util.List;
import java.util.function.ToIntFunction;

/// Detects from a response whether it came from the active controller.
public final class ControllerResponses {
  private ControllerResponses() {}

  /// Whether the responding node is not, or no longer, the active controller, so that the request
  /// must be sent to another.
  public static boolean isNotController(ApiMessage response) {
    return switch (response) {
      case CreateTopicsResponse topics -> any(topics.topics(), each -> each.errorCode());
      case DeleteTopicsResponse topics -> any(topics.responses(), each -> each.errorCode());
      case CreatePartitionsResponse topics -> any(topics.results(), each -> each.errorCode());
      case AlterConfigsResponse configs -> any(configs.responses(), each -> each.errorCode());
      case IncrementalAlterConfigsResponse configs ->
          any(configs.responses(), each -> each.errorCode());
      case CreateAclsResponse rules -> any(rules.results(), each -> each.errorCode());
      case DeleteAclsResponse rules -> any(rules.filterResults(), each -> each.errorCode());
      case AlterUserScramCredentialsResponse users ->
          any(users.results(), each -> each.errorCode());
      case AlterClientQuotasResponse quotas -> any(quotas.entries(), each -> each.errorCode());
      case AlterMembershipsResponse one -> is(one.errorCode());
      case WriteDelegationTokenResponse one -> is(one.errorCode());
      case ElectLeadersResponse elections ->
          is(elections.errorCode())
              || elections.replicaElectionResults().stream()
                  .anyMatch(topic -> any(topic.partitionResult(), each -> each.errorCode()));
      case DescribeQuorumResponse quorum ->
          is(quorum.errorCode()) || quorum.errorCode() == ErrorCode.NOT_LEADER_OR_FOLLOWER.code();
      case AlterPartitionReassignmentsResponse one -> is(one.errorCode());
      case ListPartitionReassignmentsResponse one -> is(one.errorCode());
      case DescribeBalanceResponse one -> is(one.errorCode());
      case AlterBalanceResponse one -> is(one.errorCode());
      case CheckStopResponse one -> is(one.errorCode());
      case PurgeTopicResponse one -> is(one.errorCode());
      case WriteTablesResponse one -> is(one.errorCode());
      case DropTableResponse one -> is(one.errorCode());
      case WriteMirrorResponse one -> is(one.errorCode());
      case AlterTrashResponse one -> is(one.errorCode());
      case UpdateFeaturesResponse one -> is(one.errorCode());
      case UnregisterBrokerResponse one -> is(one.errorCode());
      case UnregisterControllerResponse one -> is(one.errorCode());
      case AddRaftVoterResponse one -> is(one.errorCode());
      case RemoveRaftVoterResponse one -> is(one.errorCode());
      case BrokerRegistrationResponse one -> is(one.errorCode());
      case BrokerHeartbeatResponse one -> is(one.errorCode());
      case AlterPartitionResponse one -> is(one.errorCode());
      case AllocateProducerIdsResponse one -> is(one.errorCode());
      case ControllerRegistrationResponse one -> is(one.errorCode());
      case AssignReplicasToDirsResponse one -> is(one.errorCode());
      default -> false;
    };
  }

  private static <T> boolean any(List<T> results, ToIntFunction<T> errorCode) {
    return results.stream().anyMatch(each -> is((short) errorCode.applyAsInt(each)));
  }

  private static boolean is(short errorCode) {
    return errorCode == ErrorCode.NOT_CONTROLLER.code();
  }
}
