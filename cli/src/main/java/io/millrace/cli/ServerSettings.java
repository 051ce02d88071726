package io.millrace.cli;

import io.millrace.cli.environment.ImageFiles;
import io.millrace.cli.environment.ImageVariables;
import io.millrace.cli.environment.OwnVariables;
import io.millrace.cli.environment.ZooKeeperClaim;
import io.millrace.cli.text.UserFiles;
import io.millrace.config.BrokerConfig;
import io.millrace.config.Machine;
import io.millrace.config.ServerProperties;
import io.millrace.host.jdk.JdkHost;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.ops.text.SettingUnits;
import io.millrace.storage.directory.MetaProperties;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Assembles a server's settings from the file, the environment and the command line. Later ones
/// win.
///
/// The data directory is the first given of `--data`, `log.dirs` and `log.dir` (by `--set` or in
/// the file), the environment variable `MILLRACE_DATA`, and `millrace-data` in the current
/// directory.
final class ServerSettings {
  private static final Logger LOG = LoggerFactory.getLogger(ServerSettings.class);
  private static final String DEFAULT_DIRECTORY = "millrace-data";

  /// The customary address of Kafka's metrics exporters.
  private static final String DEFAULT_WEB_ADDRESS = "http://127.0.0.1:9404";

  /// Set by `bin/millrace` to what it passes as MaxDirectMemorySize, in MB.
  private static final String DIRECT_MEMORY = "millrace.direct.megabytes";

  private ServerSettings() {}

  static BrokerConfig read(ServerOptions options) throws InterruptedException {
    ServerProperties.Builder builder = ServerProperties.builder(new UserFiles());
    if (options.config() != null) {
      builder.addFile(options.config(), text(options.config()));
    }
    Map<String, String> environment = System.getenv();
    ImageVariables image = new ImageVariables(environment, new ImageFiles(Path.of("/")), builder);
    boolean isInImage = ImageVariables.isInImage(environment);
    // Before the variables too, so that those which its placeholders name are no settings.
    options.settings().forEach(builder::set);
    if (isInImage) {
      image.apply();
    } else {
      OwnVariables.warnOfKafkaVariables(environment, builder);
    }
    OwnVariables.apply(environment, builder);
    options.settings().forEach(assignment -> builder.set(withoutUnit(assignment)));
    Optional<ZooKeeperClaim> zooKeeper = Optional.empty();
    if (isInImage) {
      image.addDefaults();
      zooKeeper = image.zooKeeperClaim(ServerSettings::hostName);
    }
    if (options.data() != null) {
      builder
          .remove(BrokerKeys.LOG_DIR)
          .put(BrokerKeys.LOG_DIRS, absolute(options.data()), "--data");
    } else if (!builder.hasAny(BrokerKeys.LOG_DIRS, BrokerKeys.LOG_DIR)) {
      String fallback = System.getenv("MILLRACE_DATA");
      if (fallback == null || fallback.isEmpty()) {
        builder.put(BrokerKeys.LOG_DIRS, absolute(DEFAULT_DIRECTORY), "the default");
      } else {
        builder.put(BrokerKeys.LOG_DIRS, absolute(fallback), "MILLRACE_DATA");
      }
    }
    if (!builder.hasAny(BrokerKeys.HTTP_LISTENERS)) {
      builder.put(BrokerKeys.HTTP_LISTENERS, DEFAULT_WEB_ADDRESS, "the default");
    }
    ServerProperties properties = builder.build();
    List<String> unused = properties.namesWithoutEffect();
    if (!unused.isEmpty()) {
      LOG.info("Settings known but without effect in this version: {}", String.join(", ", unused));
    }
    if (!properties.ignored().isEmpty()) {
      LOG.warn(
          "Ignored, since neither this version nor Kafka 4 has such settings of a broker: {}",
          String.join(", ", properties.ignored()));
    }
    BrokerConfig config = BrokerConfig.of(properties, machine());
    if (zooKeeper.isPresent()) {
      Path identity = config.storage().metadataDirectory().resolve(MetaProperties.FILE);
      zooKeeper.get().take(new JdkHost((_, _) -> {}).clock(), Files.exists(identity));
    }
    return config;
  }

  private static String withoutUnit(String assignment) {
    int equals = assignment.indexOf('=');
    if (equals < 0) {
      return assignment;
    }
    String name = assignment.substring(0, equals);
    return name + "=" + SettingUnits.plain(name.strip(), assignment.substring(equals + 1));
  }

  private static String text(String file) {
    try {
      return new UserFiles().text(Path.of(file));
    } catch (IOException | InvalidPathException e) {
      throw new InvalidConfigException(
          "cannot read the configuration file " + file + ": " + StartFailure.reason(e));
    }
  }

  /// One directory, or several separated by commas.
  private static String absolute(String directories) {
    List<String> absolute = new ArrayList<>();
    for (String directory : directories.split(",", -1)) {
      try {
        absolute.add(Path.of(directory.strip()).toAbsolutePath().normalize().toString());
      } catch (InvalidPathException e) {
        throw new InvalidConfigException("'" + directory + "' is not a path: " + e.getReason());
      }
    }
    return String.join(",", absolute);
  }

  private static Machine machine() {
    Long megabytes = Long.getLong(DIRECT_MEMORY);
    long heap = Runtime.getRuntime().maxMemory();
    long buffers = megabytes == null ? heap : megabytes << 20;
    return new Machine(
        ServerSettings::hostName, ServerSettings::isHere, buffers, heap, DescriptorLimit.read());
  }

  private static boolean isHere(String host) {
    try {
      // A name that resolves to several machines does not identify this one.
      for (InetAddress address : InetAddress.getAllByName(host)) {
        if (!address.isLoopbackAddress()
            && !address.isAnyLocalAddress()
            && NetworkInterface.getByInetAddress(address) == null) {
          return false;
        }
      }
      return true;
    } catch (UnknownHostException | SocketException e) {
      return false;
    }
  }

  private static String hostName() {
    try {
      return InetAddress.getLocalHost().getCanonicalHostName();
    } catch (UnknownHostException e) {
      InvalidConfigException failure =
          new InvalidConfigException(
              "the name of this machine does not resolve ("
                  + e.getMessage()
                  + "). Set advertised.listeners to the address that clients should use");
      failure.initCause(e); // The name service may only be late.
      throw failure;
    }
  }
}
