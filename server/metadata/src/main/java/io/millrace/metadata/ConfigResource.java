package io.millrace.metadata;

import io.millrace.metadata.record.ConfigRecord;
import org.jspecify.annotations.Nullable;

/// The owner of settings: a topic, a broker, all brokers (a broker with the empty name), a group or
/// a client metrics subscription.
public record ConfigResource(Type type, String name) implements Comparable<ConfigResource> {
  /// The types of resources, with their ids in the protocol and in the metadata log.
  public enum Type {
    TOPIC(2),
    BROKER(4),
    BROKER_LOGGER(8),
    CLIENT_METRICS(16),
    GROUP(32);

    private final byte id;

    Type(int id) {
      this.id = (byte) id;
    }

    public byte id() {
      return id;
    }

    /// The type with that id. Throws `IllegalArgumentException` if there is none.
    public static Type forId(byte id) {
      for (Type type : values()) {
        if (type.id == id) {
          return type;
        }
      }
      throw new IllegalArgumentException("there is no kind of resource with id " + id);
    }

    /// Whether there is a type with that id.
    public static boolean isKnown(byte id) {
      for (Type type : values()) {
        if (type.id == id) {
          return true;
        }
      }
      return false;
    }
  }

  /// Settings for all brokers.
  public static final ConfigResource ALL_BROKERS = new ConfigResource(Type.BROKER, "");

  public static ConfigResource topic(String name) {
    return new ConfigResource(Type.TOPIC, name);
  }

  public static ConfigResource broker(int id) {
    return new ConfigResource(Type.BROKER, Integer.toString(id));
  }

  /// The record that sets a setting of the resource. A null value removes the setting.
  public ConfigRecord toRecord(String setting, @Nullable String value) {
    return ConfigRecord.builder()
        .resourceType(type.id())
        .resourceName(name)
        .name(setting)
        .value(value)
        .build();
  }

  @Override
  public int compareTo(ConfigResource other) {
    int byType = Byte.compare(type.id, other.type.id);
    return byType != 0 ? byType : name.compareTo(other.name);
  }

  @Override
  public String toString() {
    return type + " '" + name + "'";
  }
}
