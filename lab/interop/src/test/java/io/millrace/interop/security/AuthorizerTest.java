package io.millrace.interop.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.peer.Repository;
import io.millrace.listeners.access.AclIndex;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.Requester;
import io.millrace.listeners.access.ResourceType;
import io.millrace.metadata.Acl;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Compares decisions under random ACLs with those of Apache Kafka's authorizer.
@Timeout(600)
@Tag("interop")
final class AuthorizerTest {
  private static final List<String> NAMES = List.of("*", "a", "ab", "abc", "b");
  private static final List<String> USERS = List.of("User:ann", "User:bob", "User:*");
  private static final List<String> HOSTS =
      List.of(
          "*", "*", "10.0.0.1", "10.0.0.2", "10.0.0.0/31", "0.0.0.0/0", "2001:db8::/32", "::/0");
  private static final List<String> CLIENTS =
      List.of("10.0.0.1", "10.0.0.2", "2001:db8:0:0:0:0:0:1", "0:0:0:0:0:0:0:1");

  @TempDir Path folder;

  private static <T> T any(SplittableRandom random, List<T> of) {
    return of.get(random.nextInt(of.size()));
  }

  @Test
  void decidesAsKafkaDoes() throws Exception {
    SplittableRandom random = new SplittableRandom(17);
    List<String> lines = new ArrayList<>();
    List<String> questions = new ArrayList<>();
    List<String> ours = new ArrayList<>();
    for (int round = 0; round < 400; round++) {
      boolean isOpen = random.nextInt(4) == 0;
      lines.add("new " + isOpen);
      List<Acl> rules = new ArrayList<>();
      int count = random.nextInt(1, 8);
      for (int i = 0; i < count; i++) {
        Acl rule =
            new Acl(
                (byte) random.nextInt(2, 4),
                any(random, NAMES),
                (byte) random.nextInt(3, 5),
                any(random, USERS),
                any(random, HOSTS),
                (byte) random.nextInt(2, 13),
                (byte) (random.nextInt(4) == 0 ? 2 : 3));
        rules.add(rule);
        lines.add(
            "rule %d %s %d %s %s %d %d"
                .formatted(
                    rule.resourceType(),
                    rule.resourceName(),
                    rule.patternType(),
                    rule.principal(),
                    rule.host(),
                    rule.operation(),
                    rule.permission()));
      }
      AclIndex index = new AclIndex(rules);
      for (int i = 0; i < 50; i++) {
        String user = USERS.get(random.nextInt(2));
        String host = any(random, CLIENTS);
        Operation operation = any(random, Stream.of(Operation.values()).skip(3).limit(10).toList());
        ResourceType type = random.nextBoolean() ? ResourceType.TOPIC : ResourceType.GROUP;
        String name = NAMES.get(1 + random.nextInt(4));
        String question =
            "ask %s %s %d %d %s".formatted(user, host, operation.id(), type.id(), name);
        lines.add(question);
        questions.add(rules + " open=" + isOpen + ": " + question);
        AclIndex.Found found =
            index.find(new Requester(user, Set.of(), Set.of(), host), operation, type, name);
        ours.add(String.valueOf(found.isAllowed() || (isOpen && !found.hasAcls())));
      }
    }
    List<String> theirs = askKafka(lines);
    assertThat(theirs).hasSameSizeAs(ours);
    List<String> differences = new ArrayList<>();
    for (int i = 0; i < ours.size(); i++) {
      if (!ours.get(i).equals(theirs.get(i))) {
        differences.add(questions.get(i) + ": Kafka says " + theirs.get(i));
      }
    }
    assertThat(differences).isEmpty();
    assertThat(ours).contains("true", "false");
  }

  private List<String> askKafka(List<String> lines) throws Exception {
    Repository repository = Repository.find();
    Path in = Files.write(folder.resolve("in"), lines);
    Path out = folder.resolve("out");
    Path errors = folder.resolve("errors");
    Process kafka =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                repository.kafkaClassPath(),
                repository
                    .root()
                    .resolve("lab/interop/src/test/resources/oracle/KafkaDecisions.java")
                    .toString())
            .redirectInput(in.toFile())
            .redirectOutput(out.toFile())
            .redirectError(errors.toFile())
            .start();
    assertThat(kafka.waitFor()).as(() -> text(errors)).isZero();
    return Files.readAllLines(out).stream().collect(Collectors.toList());
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (java.io.IOException e) {
      return String.valueOf(e);
    }
  }
}
