package io.millrace.client.cluster;

import io.millrace.host.Net;
import org.jspecify.annotations.Nullable;

/// A broker, with its address and rack.
public record Node(int id, Net.Endpoint endpoint, @Nullable String rack) {}
