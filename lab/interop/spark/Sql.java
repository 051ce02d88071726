import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.spark.sql.SparkSession;

/// Runs the queries in the lines of a file against a catalog. Prints each row as JSON, after the
/// number of its line. The remaining arguments are settings of the catalog, as NAME=VALUE.
public final class Sql {
  public static void main(String[] args) throws Exception {
    SparkSession.Builder builder =
        SparkSession.builder()
            .master("local[1]")
            .config("spark.driver.bindAddress", "127.0.0.1")
            .config("spark.driver.host", "127.0.0.1")
            .config("spark.ui.enabled", "false")
            .config("spark.log.level", "ERROR")
            .config("spark.sql.shuffle.partitions", "1")
            .config("spark.sql.session.timeZone", "UTC")
            .config("spark.sql.catalog.millrace", "org.apache.iceberg.spark.SparkCatalog")
            .config("spark.sql.catalog.millrace.type", "rest")
            .config("spark.sql.defaultCatalog", "millrace");
    for (int i = 1; i < args.length; i++) {
      String[] setting = args[i].split("=", 2);
      builder.config("spark.sql.catalog.millrace." + setting[0], setting[1]);
    }
    try (SparkSession spark = builder.getOrCreate()) {
      int line = 0;
      for (String query : Files.readAllLines(Path.of(args[0]))) {
        try {
          for (String row : spark.sql(query).toJSON().collectAsList()) {
            System.out.println(line + " " + row);
          }
        } catch (Exception e) {
          System.out.println(line + " failed: " + e.toString().replace('\n', ' '));
        }
        line++;
      }
    }
  }
}
