package io.millrace.listeners.settings;

import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.ImageListener;
import io.millrace.metadata.StoredSettings;
import io.millrace.metadata.config.Config;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Warns about invalid settings in the metadata, when they appear and at startup. They are ignored
/// everywhere.
public final class UnusableSettings implements ImageListener {
  private static final Logger LOG = LoggerFactory.getLogger(UnusableSettings.class);

  /// A cluster may have thousands of topics with the same mistake.
  private static final int MAX_LINES = 20;

  private final Config started;

  /// @param started the static settings of the node
  public UnusableSettings(Config started) {
    this.started = started;
  }

  @Override
  public void onImage(ImageDelta delta) {
    int count = 0;
    for (ConfigResource resource : delta.changedConfigs()) {
      for (Map.Entry<String, String> each :
          StoredSettings.validationErrors(started, delta.after(), resource).entrySet()) {
        count++;
        if (count <= MAX_LINES) {
          LOG.warn(
              "A setting of {} is invalid and ignored. {}",
              resource.equals(ConfigResource.ALL_BROKERS) ? "all brokers" : resource,
              each.getValue());
        }
      }
    }
    if (count > MAX_LINES) {
      LOG.warn("{} more settings are ignored", count - MAX_LINES);
    }
  }
}
