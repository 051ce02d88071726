package io.millrace.client.internal.produce;

import io.millrace.client.error.ClientException;
import io.millrace.protocol.TopicPartition;
import org.jspecify.annotations.Nullable;

/// A producer identity for tests.
class KnownIdentity implements Identity {
  @Override
  public ProducerId current() {
    return new ProducerId(7, (short) 0);
  }

  @Override
  public @Nullable ClientException refusal() {
    return null;
  }

  @Override
  public void replace(ProducerId used) {}

  @Override
  public @Nullable String transactionalId() {
    return null;
  }

  @Override
  public boolean tryAdmit(TopicPartition partition) {
    return true;
  }

  @Override
  public int newestProduce() {
    return 13;
  }

  @Override
  public ClientException failed(ClientException reason) {
    return reason;
  }
}
