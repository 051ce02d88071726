package io.millrace.interop;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.apache.kafka.common.utils.internals.Exit;

/// The program behind [KafkaTools]: runs one main class after the other, as standard input names
/// them, and returns the exit code, output and errors of each.
///
/// The argument is the jar of the tools. Each run loads it again, because some tools count in
/// static fields. Their dependencies stay loaded.
final class ToolRunner {
  /// Stops a tool that tries to exit its JVM.
  private static final class Ended extends Error {
    private static final long serialVersionUID = 1;
  }

  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
  private int exitCode;
  private boolean hasEnded;

  private ToolRunner() {}

  public static void main(String[] jar) throws IOException {
    URL[] tools = {Path.of(jar[0]).toUri().toURL()};
    try (DataInputStream requests = new DataInputStream(System.in);
        DataOutputStream answers =
            new DataOutputStream(
                new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)))) {
      System.setIn(InputStream.nullInputStream());
      while (true) {
        String mainClass = requests.readUTF();
        String[] arguments = new String[requests.readInt()];
        for (int i = 0; i < arguments.length; i++) {
          arguments[i] = requests.readUTF();
        }
        ToolRunner runner = new ToolRunner();
        try (URLClassLoader loader = new URLClassLoader(tools)) {
          Thread.currentThread().setContextClassLoader(loader);
          runner.run(loader.loadClass(mainClass), arguments);
        }
        runner.answer(answers);
      }
    } catch (EOFException e) {
      Runtime.getRuntime().halt(0);
    } catch (ClassNotFoundException e) {
      throw new IllegalArgumentException("no tool: " + e.getMessage(), e);
    }
  }

  private void run(Class<?> tool, String[] arguments) {
    System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
    System.setErr(new PrintStream(errors, true, StandardCharsets.UTF_8));
    Exit.setExitProcedure((code, _) -> end(code));
    Exit.setHaltProcedure((code, _) -> end(code));
    try {
      tool.getMethod("main", String[].class).invoke(null, (Object) arguments);
    } catch (InvocationTargetException e) {
      if (!(e.getCause() instanceof Ended)) {
        e.printStackTrace();
        exitCode = 1;
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("not a program: " + tool, e);
    }
  }

  /// A tool may mistake the error for its own failure and report it, so only its first exit counts.
  private void end(int code) {
    if (!hasEnded) {
      hasEnded = true;
      exitCode = code;
      System.out.flush();
      System.err.flush();
      PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
      System.setOut(nowhere);
      System.setErr(nowhere);
    }
    throw new Ended();
  }

  private void answer(DataOutputStream answers) throws IOException {
    answers.writeInt(exitCode);
    for (ByteArrayOutputStream printed : new ByteArrayOutputStream[] {output, errors}) {
      answers.writeInt(printed.size());
      printed.writeTo(answers);
    }
    answers.flush();
  }
}
