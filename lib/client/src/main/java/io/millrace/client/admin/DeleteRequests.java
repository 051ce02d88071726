package io.millrace.client.admin;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DeleteTopicsRequest;
import io.millrace.protocol.message.DeleteTopicsRequest.DeleteTopicState;
import io.millrace.protocol.message.DeleteTopicsResponse;
import io.millrace.protocol.message.DeleteTopicsResponse.DeletableTopicResult;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/// Deletes topics, many with one request. It names them by id, so that a retry cannot delete a new
/// topic with the same name.
record DeleteRequests(Cluster cluster) {
  private static final int NEWEST = 6;
  private static final int FIRST_BY_ID = 6;
  private static final int MAX_TOPICS = 500;

  /// Returns the refusals by topic.
  ///
  /// @param ids by name; zero where the id is not known
  SortedMap<String, ClientException.Refused> delete(Map<String, Uuid> ids) {
    SortedMap<String, ClientException.Refused> refusals = new TreeMap<>();
    List<String> names = List.copyOf(ids.keySet());
    for (int from = 0; from < names.size(); from += MAX_TOPICS) {
      SortedMap<String, Uuid> some = new TreeMap<>();
      names
          .subList(from, Math.min(names.size(), from + MAX_TOPICS))
          .forEach(name -> some.put(name, ids.get(name)));
      delete(some, refusals);
    }
    return refusals;
  }

  private void delete(SortedMap<String, Uuid> ids, Map<String, ClientException.Refused> refusals) {
    Map<Uuid, String> names = new HashMap<>();
    ids.forEach((name, id) -> names.put(id, name));
    // Kafka does not name a topic whose id it does not know.
    Function<DeletableTopicResult, String> nameOf =
        result ->
            String.valueOf(result.name() != null ? result.name() : names.get(result.topicId()));
    Set<String> deleted = new HashSet<>();
    var answer =
        cluster.changeAtAny(
            what(ids.firstKey()),
            new VersionedRequest(
                ApiKey.DELETE_TOPICS, NEWEST, version -> request(ids, version >= FIRST_BY_ID)),
            DeleteTopicsResponse.class,
            response -> {
              response.responses().stream()
                  .filter(each -> each.errorCode() == ErrorCode.NONE.code())
                  .map(nameOf)
                  .forEach(deleted::add);
              return response.responses().stream()
                  .map(each -> ErrorCode.forCode(each.errorCode()))
                  .filter(Cluster::isTemporary)
                  .findFirst()
                  .orElse(ErrorCode.NONE);
            });
    for (DeletableTopicResult result : answer.response().responses()) {
      String name = nameOf.apply(result);
      Uuid id = ids.getOrDefault(name, Uuid.ZERO);
      ErrorCode error = ErrorCode.forCode(result.errorCode());
      boolean isGone =
          error == ErrorCode.UNKNOWN_TOPIC_ID || error == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      // An earlier attempt, whose response was lost, may have deleted it.
      if (deleted.contains(name) || (isGone && answer.isRepeated() && !id.isZero())) {
        cluster.metadata().noteDeleted(name, id);
      } else {
        refusals.put(
            name,
            isGone
                ? ClientException.Refused.because(
                    what(name), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no such topic")
                : ClientException.Refused.because(what(name), error, result.errorMessage()));
      }
    }
  }

  private static String what(String topic) {
    return "deleting topic '" + topic + "'";
  }

  private DeleteTopicsRequest request(Map<String, Uuid> ids, boolean isById) {
    var request =
        DeleteTopicsRequest.builder()
            .timeoutMs((int) cluster.settings().requestTimeout().toMillis());
    if (!isById) {
      return request.topicNames(List.copyOf(ids.keySet())).build();
    }
    List<DeleteTopicState> topics = new ArrayList<>();
    ids.forEach(
        (name, id) ->
            topics.add(
                DeleteTopicState.builder().name(id.isZero() ? name : null).topicId(id).build()));
    return request.topics(topics).build();
  }
}
