package io.millrace.client.admin;

/// The kind of resource that settings belong to.
public enum SettingsOf {
  TOPIC(2),
  BROKER(4),
  GROUP(32);

  private final byte id;

  SettingsOf(int id) {
    this.id = (byte) id;
  }

  byte id() {
    return id;
  }
}
