package io.millrace.config;

/// How the connections of a listener are protected.
public enum Protocol {
  PLAINTEXT(0, false, false),
  SSL(1, true, false),
  SASL_PLAINTEXT(2, false, true),
  SASL_SSL(3, true, true);

  private final short id;
  private final boolean isEncrypted;
  private final boolean usesSasl;

  Protocol(int id, boolean isEncrypted, boolean hasLogins) {
    this.id = (short) id;
    this.isEncrypted = isEncrypted;
    this.usesSasl = hasLogins;
  }

  /// Its id in the metadata.
  public short id() {
    return id;
  }

  /// Whether connections use TLS.
  public boolean isEncrypted() {
    return isEncrypted;
  }

  /// Whether clients must authenticate by SASL.
  public boolean usesSasl() {
    return usesSasl;
  }
}
