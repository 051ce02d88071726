package io.millrace.cli.mirror;

import io.millrace.protocol.message.AlterMirrorRequest;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// A mirror, and some or all of its topics.
final class TopicChoice {
  @Parameters(paramLabel = "NAME", description = "The name of the mirror.")
  private String name = "";

  @Option(
      names = "--topics",
      paramLabel = "PATTERN",
      split = ",",
      description = "Only these topics, with * and ?. Default: all.")
  private List<String> topics = new ArrayList<>();

  AlterMirrorRequest.Builder request() {
    return AlterMirrorRequest.builder().name(name).topics(topics);
  }
}
