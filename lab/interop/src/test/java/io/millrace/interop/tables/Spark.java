package io.millrace.interop.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.peer.Repository;
import io.millrace.interop.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Apache Spark with Iceberg's runtime, in local mode on the loopback address.
final class Spark {
  private Spark() {}

  /// Runs queries in one session. Returns the rows of each as JSON, or one line with its failure.
  static Map<String, List<String>> query(Shell shell, String catalog, List<String> queries)
      throws Exception {
    Path spark = Repository.find().root().resolve("lab/interop/spark");
    assertThat(spark.resolve("target/dependency"))
        .as("'build/test integrations' fetches Spark")
        .exists();
    Files.write(shell.folder().resolve("queries.sql"), queries);
    Shell.Result result =
        shell.run(
            ("SPARK_LOCAL_IP=127.0.0.1 SPARK_LOCAL_HOSTNAME=localhost '%s/bin/java' -Xmx1g -XX:TieredStopAtLevel=1 -XX:+UseSerialGC"
                    + " -Dstdout.encoding=UTF-8 --add-opens=java.base/java.nio=ALL-UNNAMED --add-opens=java.base/sun.nio.ch=ALL-UNNAMED"
                    + " --add-opens=java.base/sun.util.calendar=ALL-UNNAMED --add-opens=java.base/java.lang=ALL-UNNAMED"
                    + " --sun-misc-unsafe-memory-access=allow -Dio.netty.tryReflectionSetAccessible=true"
                    + " -cp '%s/target/dependency/*' '%s/Sql.java' queries.sql uri=%s")
                .formatted(System.getProperty("java.home"), spark, spark, catalog));
    assertThat(result.exitCode()).as(result.err()).isZero();
    Map<String, List<String>> rows = new LinkedHashMap<>();
    for (String query : queries) {
      String prefix = queries.indexOf(query) + " ";
      rows.put(
          query,
          result
              .out()
              .lines()
              .filter(line -> line.startsWith(prefix))
              .map(line -> line.substring(prefix.length()))
              .toList());
    }
    return rows;
  }
}
