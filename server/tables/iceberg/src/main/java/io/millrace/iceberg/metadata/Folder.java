package io.millrace.iceberg.metadata;

import io.millrace.metadata.record.TableRecord;
import io.millrace.tables.state.Warehouse;
import io.millrace.tables.work.TableServices;
import java.io.IOException;
import java.util.function.Consumer;

/// Writes new files into a table's folder. No name is used twice, so a late upload overwrites
/// nothing. Each name has the version of the table at which its work began, and by that the sweep
/// knows whether it can still be committed.
///
/// @param onUpload is told of each file beforehand, since an upload that fails may have arrived
public record Folder(
    Warehouse warehouse, String location, long version, Consumer<String> onUpload) {
  public static Folder of(TableServices services, TableRecord table) {
    return of(services, table, _ -> {});
  }

  public static Folder of(TableServices services, TableRecord table, Consumer<String> onUpload) {
    return new Folder(services.warehouse(), table.location(), table.version(), onUpload);
  }

  public boolean has(String file) {
    return file.startsWith(location + "/");
  }

  /// Stores a file, and returns its address.
  public String add(String directory, String ending, byte[] content)
      throws IOException, InterruptedException {
    String name =
        "%s/%s/%s.%s".formatted(location, directory, warehouse.nameOf(version, content), ending);
    onUpload.accept(name);
    warehouse.put(name, content);
    return name;
  }
}
