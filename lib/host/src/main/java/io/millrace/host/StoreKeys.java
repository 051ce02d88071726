package io.millrace.host;

import java.util.List;

/// The arguments that every [Store] accepts. Others are bugs of the caller, and all stores reject
/// them alike, so that the simulator finds them.
public final class StoreKeys {
  /// The maximum number of keys in one deletion and in one page of a listing.
  public static final int MAX_KEYS = 1_000;

  private StoreKeys() {}

  /// Whether the text consists of letters, digits and `-_./`, and no part between slashes is empty,
  /// `.` or `..`.
  public static boolean isKey(String text) {
    for (String part : text.split("/", -1)) {
      if (part.isEmpty()
          || part.equals(".")
          || part.equals("..")
          || !part.chars().allMatch(StoreKeys::isAllowed)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isAllowed(int c) {
    return c < 128 && (Character.isLetterOrDigit(c) || c == '-' || c == '_' || c == '.');
  }

  public static void checkKey(String key) {
    if (!isKey(key)) {
      throw new IllegalArgumentException("not a valid key: '" + key + "'");
    }
  }

  public static void checkRange(String key, long position, int length) {
    checkKey(key);
    if (position < 0 || length < 0 || position + length < 0) {
      throw new IllegalArgumentException(length + " bytes at position " + position + " of " + key);
    }
  }

  public static void checkPrefix(String prefix) {
    if (!isKey(prefix + "x")) {
      throw new IllegalArgumentException("not a valid prefix: '" + prefix + "'");
    }
  }

  public static void checkKeys(List<String> keys) {
    if (keys.size() > MAX_KEYS) {
      throw new IllegalArgumentException(keys.size() + " keys are more than " + MAX_KEYS);
    }
    keys.forEach(StoreKeys::checkKey);
  }
}
