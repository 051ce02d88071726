package io.millrace.quorum;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.Locale;

/// Turns on synchronous directory updates (`chattr +D`), by `ioctl` on Linux. New directories
/// inherit the flag. It is needed because the engine renames files without an fsync of the
/// directory. Where it is unsupported (other systems, tmpfs, XFS), [VoteShadow] detects lost
/// updates.
final class DirectorySync {
  private static final long GET_FLAGS = 0x80086601L;
  private static final long SET_FLAGS = 0x40086602L;
  private static final int FLAG = 0x00010000;
  private static final int OPEN_READ_ONLY = 0;

  private DirectorySync() {}

  /// Returns whether updates of the directory are synchronous from now on.
  static boolean enable(Path directory) {
    if (!System.getProperty("os.name", "").toLowerCase(Locale.ROOT).startsWith("linux")) {
      return false;
    }
    try (Arena arena = Arena.ofConfined()) {
      return enable(directory, arena);
    } catch (Throwable e) {
      // Native access may be turned off, or the C library may be a different one. Then [VoteShadow]
      // is the fallback.
      if (e instanceof VirtualMachineError error) {
        throw error;
      }
      return false;
    }
  }

  private static boolean enable(Path directory, Arena arena) throws Throwable {
    MethodHandle open =
        function(
            "open",
            FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT),
            2);
    MethodHandle ioctl =
        function(
            "ioctl",
            FunctionDescriptor.of(
                ValueLayout.JAVA_INT,
                ValueLayout.JAVA_INT,
                ValueLayout.JAVA_LONG,
                ValueLayout.ADDRESS),
            2);
    MethodHandle close =
        function("close", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT), 1);
    int descriptor =
        (int) open.invokeExact(arena.allocateFrom(directory.toString()), OPEN_READ_ONLY);
    if (descriptor < 0) {
      return false;
    }
    try {
      // The kernel takes an int, although the request is defined with a long.
      MemorySegment flags = arena.allocate(ValueLayout.JAVA_LONG);
      if ((int) ioctl.invokeExact(descriptor, GET_FLAGS, flags) != 0) {
        return false;
      }
      int before = flags.get(ValueLayout.JAVA_INT, 0);
      if ((before & FLAG) != 0) {
        return true;
      }
      flags.set(ValueLayout.JAVA_INT, 0, before | FLAG);
      return (int) ioctl.invokeExact(descriptor, SET_FLAGS, flags) == 0;
    } finally {
      int ignored = (int) close.invokeExact(descriptor);
    }
  }

  @SuppressWarnings("restricted") // the only native calls of the module
  private static MethodHandle function(
      String name, FunctionDescriptor descriptor, int firstVariadicArgument) {
    Linker linker = Linker.nativeLinker();
    SymbolLookup library = linker.defaultLookup();
    return firstVariadicArgument < descriptor.argumentLayouts().size()
        ? linker.downcallHandle(
            library.findOrThrow(name),
            descriptor,
            Linker.Option.firstVariadicArg(firstVariadicArgument))
        : linker.downcallHandle(library.findOrThrow(name), descriptor);
  }
}
