package io.millrace.host;

/// A host put together from its doors, some of which may be those of another one.
record Doors(Clock clock, Entropy entropy, Tasks tasks, Disk disk, Net net, Http http)
    implements Host {}
