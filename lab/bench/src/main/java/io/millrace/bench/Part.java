package io.millrace.bench;

import io.millrace.nodes.NodeProcess;
import java.io.IOException;

/// A part of the comparison. Each broker runs it once per round.
interface Part {
  /// Runs the part with a broker that has not been started, on an empty directory. The caller
  /// closes the broker and deletes the directory.
  void run(NodeProcess broker, Recorder recorder) throws Exception;

  /// Records the samples of one run.
  interface Recorder {
    void record(Measure measure, double value) throws IOException;
  }
}
