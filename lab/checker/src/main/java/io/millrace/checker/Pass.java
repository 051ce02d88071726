package io.millrace.checker;

import java.util.List;

/// Finds one kind of anomaly, or a few similar ones.
interface Pass {
  List<Anomaly> find(Views views);
}
