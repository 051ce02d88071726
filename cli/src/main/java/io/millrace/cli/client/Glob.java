package io.millrace.cli.client;

import io.millrace.client.Client;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.protocol.message.ErrorCode;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Names with `*` for any characters and `?` for one.
public final class Glob {
  private final Pattern pattern;

  public Glob(String text) {
    this(text, false);
  }

  public Glob(String text, boolean ignoresCase) {
    StringBuilder regex = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      regex.append(
          switch (each) {
            case '*' -> ".*";
            case '?' -> ".";
            default -> Pattern.quote(String.valueOf(each));
          });
    }
    this.pattern =
        Pattern.compile(
            regex.toString(),
            Pattern.DOTALL | (ignoresCase ? Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE : 0));
  }

  /// The topics of these names, where names may be patterns. Each comes once.
  public static Collection<TopicView> topics(Client client, List<String> names) {
    Map<String, TopicView> all = new LinkedHashMap<>();
    for (String name : names) {
      if (!name.contains("*") && !name.contains("?")) {
        all.put(name, client.describe(name));
        continue;
      }
      Glob pattern = new Glob(name);
      List<TopicView> found =
          client.admin().topics().list().stream()
              .filter(topic -> !topic.isInternal() && pattern.matches(topic.name()))
              .toList();
      if (found.isEmpty()) {
        throw new ClientException.Refused(
            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "no topic has a name like '" + name + "'");
      }
      found.forEach(topic -> all.put(topic.name(), topic));
    }
    return all.values();
  }

  public boolean matches(String text) {
    return pattern.matcher(text).matches();
  }
}
