package io.millrace.generator;

/// Generates `withTopicIds` for the requests and responses that have topic ids: see `ApiMessage`.
record TopicIdsSource(MessageSchema message, JavaWriter out) {
  void method(StructSchema struct, boolean isMessage) {
    boolean isOfApi =
        message.type() == MessageSchema.Type.REQUEST
            || message.type() == MessageSchema.Type.RESPONSE;
    if (!isOfApi || !hasTopicIds(struct)) {
      return;
    }
    if (isMessage) {
      out.line("@Override");
    }
    out.open(
        "%s %s withTopicIds(UnaryOperator<Uuid> change)"
            .formatted(isMessage ? "public" : "private", struct.name()));
    out.line("Builder builder = toBuilder();");
    struct.fields().stream().filter(this::hasTopicIds).forEach(this::change);
    out.line("return builder.build();");
    out.close();
    out.blank();
  }

  private void change(Field field) {
    String value = "this." + field.name();
    String changed =
        switch (field.type()) {
          case FieldType.Array _ ->
              value + ".stream().map(each -> each.withTopicIds(change)).toList()";
          case FieldType.Struct _ -> value + ".withTopicIds(change)";
          case FieldType.Scalar _, FieldType.Data _ -> "change.apply(" + value + ")";
        };
    String orNull = field.isNullable() ? value + " == null ? null : " : "";
    out.line("builder." + field.name() + " = " + orNull + changed + ";");
  }

  private boolean hasTopicIds(StructSchema struct) {
    return struct.fields().stream().anyMatch(this::hasTopicIds);
  }

  private boolean hasTopicIds(Field field) {
    FieldType type =
        field.type() instanceof FieldType.Array(FieldType element) ? element : field.type();
    return type instanceof FieldType.Struct(String name)
        ? hasTopicIds(message.struct(name))
        : field.type() == FieldType.Scalar.UUID && field.name().equals("topicId");
  }
}
