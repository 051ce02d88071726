package io.millrace.client;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.fetch.FetchSettings;
import io.millrace.client.internal.produce.ProduceSettings;
import io.millrace.client.record.NewRecord;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The parts of a client that its subscriptions use.
///
/// @param forward sends a record to a topic and waits for the acknowledgement
/// @param register registers a subscription to be closed before the connections. Throws
///   [io.millrace.client.error.ClientException.Closed] if the client is already closing
record SubscriptionContext(
    Cluster cluster,
    FetchSettings settings,
    ProduceSettings produce,
    BiConsumer<String, NewRecord<byte[], byte[]>> forward,
    Consumer<Subscription> register) {}
