package io.millrace.client.internal.access;

import io.millrace.client.Client;
import io.millrace.client.cluster.Cluster;

/// Hands the commands, the console and the REST API the request routing of a client. It is no part
/// of the released API.
public final class Machinery {
  private Machinery() {}

  @SuppressWarnings("deprecation") // deprecated for everybody else
  public static Cluster of(Client client) {
    return client.cluster();
  }
}
