package io.millrace.cli.environment;

import io.millrace.cli.text.UserFiles;
import io.millrace.metadata.config.InvalidConfigException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The files of the container.
///
/// @param root `/`, except in tests
public record ImageFiles(Path root) {
  Path path(String absolute) {
    return root.resolve(absolute.replaceFirst("^/+", ""));
  }

  /// The first of the files that exists.
  Optional<Path> find(String... absolute) {
    return Stream.of(absolute).map(this::path).filter(Files::isRegularFile).findFirst();
  }

  /// @param origin the variable that names the file, for the error message
  static String read(Path file, String origin) {
    try {
      return new UserFiles().text(file);
    } catch (IOException e) {
      throw new InvalidConfigException(
          "cannot read %s: it is missing, or this user may not read it (%s)"
              .formatted(file, origin));
    }
  }

  /// The default gateways, from which published ports arrive.
  List<String> gateways() {
    // Docker Desktop forwards from its virtual machine's gateway.
    List<String> gateways = new ArrayList<>(List.of("192.168.65.1"));
    for (String line :
        find("/proc/net/route").map(file -> read(file, "the routes")).orElse("").lines().toList()) {
      String[] fields = line.split("\\s+", -1);
      if (fields.length > 2 && fields[2].matches("[0-9A-F]{8}") && !fields[2].equals("00000000")) {
        ByteBuffer address =
            ByteBuffer.allocate(4)
                .order(ByteOrder.nativeOrder())
                .putInt(Integer.parseUnsignedInt(fields[2], 16));
        gateways.add(
            IntStream.range(0, 4)
                .mapToObj(i -> Integer.toString(address.get(i) & 0xff))
                .collect(Collectors.joining(".")));
      }
    }
    return gateways;
  }
}
