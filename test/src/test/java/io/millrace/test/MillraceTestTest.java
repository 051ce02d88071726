package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.admin.NewTopic;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

/// The topics and settings of the annotation.
@MillraceTest(
    topics = {"orders:3", "bills"},
    settings = "num.partitions = 2")
final class MillraceTestTest {
  private static List<String> topics(TestBroker broker) {
    return broker.client().admin().topics().list().stream()
        .map(topic -> topic.name() + ":" + topic.partitions().size())
        .toList();
  }

  @BeforeAll
  static void theTopicsExistBeforeTheFirstTest(TestBroker broker) {
    assertThat(topics(broker)).containsExactly("bills:2", "orders:3");
  }

  @RepeatedTest(2)
  void theyAreEmptyBeforeEachTest(TestBroker broker) {
    assertThat(topics(broker)).containsExactly("bills:2", "orders:3");
    assertThat(broker.client().topic("orders").send("key", "value").offset()).isZero();
    broker.client().admin().topics().create(NewTopic.of("left"));
  }

  @Nested
  final class Inheriting {
    @Test
    void aNestedClassHasThemToo(TestBroker broker) {
      assertThat(topics(broker)).containsExactly("bills:2", "orders:3");
    }
  }

  @Nested
  @MillraceTest(topics = "own")
  final class Overriding {
    @Test
    void itsOwnAnnotationCountsAlone(TestBroker broker) {
      assertThat(topics(broker)).containsExactly("own:1");
      assertThat(System.getProperty("spring.kafka.bootstrap-servers"))
          .isEqualTo(broker.bootstrap());
    }
  }

  @MillraceTest(topics = "orders:0")
  private interface NoPartitions {}

  @MillraceTest(topics = {"orders", "orders:2"})
  private interface TopicTwice {}

  @MillraceTest(settings = "num.partitions")
  private interface NoValue {}

  @MillraceTest(settings = "num.partitions=many")
  private interface BadValue {}

  @MillraceTest(settings = "spring.kafka.consumer.group-id=billing")
  private interface ForeignSetting {}

  @Test
  void mistakesAreNamed() {
    assertThatThrownBy(() -> start(ForeignSetting.class))
        .hasMessageContaining("no such settings: spring");
    assertThatThrownBy(() -> start(NoPartitions.class)).hasMessageContaining("'orders:0' is not");
    assertThatThrownBy(() -> start(TopicTwice.class))
        .hasMessageContaining("'orders' is named twice");
    assertThatThrownBy(() -> start(NoValue.class)).hasMessageContaining("not NAME=VALUE");
    assertThatThrownBy(() -> start(BadValue.class))
        .hasMessageContainingAll("num.partitions", "many");
  }

  private static void start(Class<?> annotated) {
    BrokerSpec.of(annotated.getAnnotation(MillraceTest.class)).start().close();
  }
}
