package io.millrace.interop;

import java.util.List;

/// Two compatible versions of a schema in each format. Version 1 has the field `name`, and version
/// 2 adds `count`.
public final class OrderSchemas {
  /// Also the names of the topics.
  public static final List<String> FORMATS = List.of("avro", "protobuf", "json");

  private OrderSchemas() {}

  public static String text(String format, int version) {
    String text =
        switch (format) {
          case "avro" ->
              "{'type':'record','name':'Order','namespace':'shop','fields':[{'name':'name','type':'string'}%s]}"
                  .formatted(version == 1 ? "" : ",{'name':'count','type':'int','default':0}");
          case "protobuf" ->
              "syntax = 'proto3'; package shop; message Order { string name = 1; %s }"
                  .formatted(version == 1 ? "" : "int32 count = 2;");
          case "json" ->
              "{'type':'object','additionalProperties':false,'properties':{'name':{'type':'string'}%s}}"
                  .formatted(version == 1 ? "" : ",'count':{'type':'integer'}");
          default -> throw new IllegalArgumentException(format);
        };
    return text.replace('\'', '"');
  }
}
