package io.millrace.iceberg.metadata;

import io.millrace.metadata.record.TableRecord;
import io.millrace.tables.state.Warehouse;
import io.millrace.tables.work.TableServices;
import java.io.IOException;

/// Writes new files into a table's folder. No name is used twice, so a late upload overwrites
/// nothing. Each name has the version of the table at which its work began, and by that the sweep
/// knows whether it can still be committed.
public record Folder(Warehouse warehouse, String location, long version) {
  public static Folder of(TableServices services, TableRecord table) {
    return new Folder(services.warehouse(), table.location(), table.version());
  }

  public boolean has(String file) {
    return file.startsWith(location + "/");
  }

  /// Stores a file, and returns its address.
  public String add(String directory, String ending, byte[] content)
      throws IOException, InterruptedException {
    String name =
        "%s/%s/%s.%s".formatted(location, directory, warehouse.nameOf(version, content), ending);
    warehouse.put(name, content);
    return name;
  }
}
