package io.millrace.test.spring;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.core.KafkaTemplate;

/// The application under test: it sends a bill for each order.
@SpringBootApplication(proxyBeanMethods = false)
class Shop {
  final BlockingQueue<String> billed = new LinkedBlockingQueue<>();
  private final KafkaTemplate<String, String> kafka;

  Shop(KafkaTemplate<String, String> kafka) {
    this.kafka = kafka;
  }

  @Bean
  static NewTopic orders() {
    return TopicBuilder.name("orders").partitions(3).build();
  }

  @Bean
  static NewTopic prices() {
    return TopicBuilder.name("prices").compact().build();
  }

  void order(String item) {
    kafka.send("orders", "customer", item).join();
    kafka.send("prices", item, "1").join();
  }

  /// No bean declares the topic `bills`: its first record creates it.
  @KafkaListener(topics = "orders", groupId = "billing")
  void bill(String item) {
    kafka.send("bills", "bill for " + item).join();
    billed.add(item);
  }
}
