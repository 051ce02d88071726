package io.millrace.broker.replicas;

import io.millrace.listeners.settings.BrokerSettings;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.ImageListener;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.storage.directory.LogDirectories;
import io.millrace.storage.repair.OtherReplicas;
import io.millrace.storage.repair.ScrubOptions;

/// Runs the background checks of this broker's data at the configured rate, with repairs from other
/// replicas. Used by the task that announces images.
public final class DataChecks implements ImageListener {
  private final LogDirectories directories;
  private final BrokerSettings settings;
  private final OtherReplicas others;
  private boolean hasBegun;

  public DataChecks(LogDirectories directories, BrokerSettings settings, OtherReplicas others) {
    this.directories = directories;
    this.settings = settings;
    this.others = others;
  }

  @Override
  public void onImage(ImageDelta delta) {
    boolean hasChanged =
        delta.changedConfigs().stream()
            .anyMatch(resource -> resource.type() == ConfigResource.Type.BROKER);
    if (!hasBegun) {
      directories.repairFrom(others);
    }
    if (!hasBegun || hasChanged) {
      hasBegun = true;
      Config own = settings.effective(delta.after());
      directories.scrubWith(
          new ScrubOptions(
              own.get(BrokerKeys.LOG_SCRUB_IO_MAX_BYTES_PER_SECOND),
              own.get(BrokerKeys.LOG_SCRUB_INTERVAL_MS)));
    }
  }
}
