package io.millrace.cli.text;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/// Standard output that remembers write failures, which text writers swallow.
public final class StandardOutput extends OutputStream {
  private final OutputStream out;
  private @Nullable IOException failure;

  public StandardOutput() {
    this(new FileOutputStream(FileDescriptor.out));
  }

  /// @param out replaces standard output
  public StandardOutput(OutputStream out) {
    this.out = out;
  }

  /// Whether a write failed because the reader has closed the pipe, as `head` does.
  public static boolean isClosedByReader(IOException failure) {
    return String.valueOf(failure.getMessage()).contains("Broken pipe");
  }

  @Override
  public void write(int each) throws IOException {
    write(new byte[] {(byte) each}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    try {
      out.write(bytes, offset, length);
    } catch (IOException e) {
      failure = e;
      throw e;
    }
  }

  /// Throws the write failure, if there was one.
  public void check() throws IOException {
    if (failure != null) {
      throw failure;
    }
  }
}
