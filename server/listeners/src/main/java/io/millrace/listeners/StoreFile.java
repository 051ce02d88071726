package io.millrace.listeners;

import io.millrace.host.Disk;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;

/// A node's copy of the store settings that were last set for it. They are in the metadata too, but
/// a node needs them to reach the metadata. Placeholders are kept as they were written.
record StoreFile(Disk disk, Path path) {
  static final String NAME = "listener-stores.properties";

  private static final String OFFSET = "metadata.offset";
  private static final int MAX_BYTES = 64 << 20;

  /// @param offset the metadata offset of these settings
  /// @param settings by their full names
  record Content(long offset, SortedMap<String, String> settings) {
    /// Omits secrets.
    @Override
    public String toString() {
      return settings.keySet() + " at " + offset;
    }
  }

  /// Throws `IOException` with a one-line message for the operator.
  Content read() throws IOException {
    TreeMap<String, String> settings = new TreeMap<>();
    try {
      if (!disk.exists(path)) {
        return new Content(-1, settings);
      }
    } catch (IOException e) {
      return new Content(-1, settings); // opening the directory fails next, with a better message
    }
    try (Disk.File file = disk.openReadOnly(path)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), MAX_BYTES));
      file.read(bytes, 0);
      Properties properties = new Properties();
      properties.load(new StringReader(new String(bytes.array(), StandardCharsets.UTF_8)));
      properties
          .stringPropertyNames()
          .forEach(name -> settings.put(name, properties.getProperty(name)));
      settings.remove(OFFSET);
      return new Content(Long.parseLong(properties.getProperty(OFFSET, "")), settings);
    } catch (IllegalArgumentException e) {
      throw new IOException(path + " is damaged. " + wayOut(), e);
    } catch (IOException e) {
      throw new IOException(path + " cannot be read (" + e + "). " + wayOut(), e);
    }
  }

  String wayOut() {
    return "To start with the stores of server.properties, delete " + path;
  }

  /// Replaces the file durably.
  void write(Content content) throws IOException {
    Path temporary = path.resolveSibling(NAME + ".new");
    disk.delete(temporary);
    try (Disk.File file = disk.open(temporary, Disk.OpenMode.CREATE_PRIVATE)) {
      file.write(StandardCharsets.UTF_8.encode(text(content)), 0);
      file.force();
    }
    disk.rename(temporary, path);
    disk.forceDirectory(Objects.requireNonNull(path.getParent()));
  }

  /// The offset comes last, so that a truncated file is detected as damaged.
  private static String text(Content content) {
    StringBuilder text =
        new StringBuilder("# The stores that were set for this node while it ran.\n");
    for (Map.Entry<String, String> each : content.settings().entrySet()) {
      text.append(escaped(each.getKey(), "=:"))
          .append('=')
          .append(escaped(each.getValue(), ""))
          .append('\n');
    }
    return text.append(OFFSET).append('=').append(content.offset()).append('\n').toString();
  }

  private static String escaped(String text, String special) {
    StringBuilder escaped = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char letter = text.charAt(i);
      boolean isPlain =
          letter > ' ' && letter <= '~' && letter != '\\' && special.indexOf(letter) < 0;
      escaped.append(isPlain ? String.valueOf(letter) : "\\u%04x".formatted((int) letter));
    }
    return escaped.toString();
  }
}
