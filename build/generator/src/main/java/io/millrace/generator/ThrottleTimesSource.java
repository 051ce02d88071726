package io.millrace.generator;

import java.util.List;

/// Generates `ThrottleTimes`, which sets the throttle time of any response that has one.
final class ThrottleTimesSource {
  private static final String FIELD = "throttleTimeMs";

  private ThrottleTimesSource() {}

  static String of(String packageName, List<MessageSchema> messages) {
    JavaWriter out = new JavaWriter();
    out.doc("Tells clients for how long they are throttled (KIP-219).", "");
    out.open("public final class ThrottleTimes");
    out.line("private ThrottleTimes() {}");
    out.blank();
    out.doc("Returns the response with this throttle time, if its version has a field for it.", "");
    out.open("public static ApiMessage with(ApiMessage response, short version, int ms)");
    for (MessageSchema message : messages) {
      for (Field field : message.body().fields()) {
        if (message.type() == MessageSchema.Type.RESPONSE && field.name().equals(FIELD)) {
          Versions versions = field.versions().all();
          out.open(
              "if (response instanceof "
                  + message.name()
                  + " it && version >= "
                  + versions.lowest()
                  + " && version <= "
                  + versions.highest()
                  + ")");
          out.line("return it.toBuilder()." + FIELD + "(ms).build();");
          out.close();
        }
      }
    }
    out.line("return response;");
    out.close();
    out.close();
    return MessageSource.head(packageName, out.toString()) + out;
  }
}
