package io.millrace.host;

/// A host assembled from individual doors, some of which may come from another host.
record Doors(
    Clock clock, Entropy entropy, Tasks tasks, Disk disk, Net net, Http http, Stores stores)
    implements Host {}
