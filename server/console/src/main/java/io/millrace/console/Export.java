package io.millrace.console;

import io.millrace.client.error.ClientException;
import io.millrace.client.record.StoredRecord;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.ops.record.DecodedRecord;
import io.millrace.ops.record.RecordPrinter;
import io.millrace.rest.UserClients;
import io.millrace.schema.text.JsonLine;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Downloads the selected records, as lines of JSON that `millrace produce -i jsonl` takes, or as
/// CSV.
final class Export {
  private Export() {}

  static HttpReply of(Parameters given, Supplier<UserClients.Lease> leases) {
    boolean isCsv = given.text("format", "jsonl").equals("csv");
    try (UserClients.Lease lease = leases.get()) {
      // A mistake gets its own response, and not a broken download.
      var _ = new RecordSearch(lease, given);
      var _ = lease.client().describe(given.text("topic"));
    } catch (ClientException | IllegalArgumentException e) {
      throw new HttpError(HttpReply.BAD_REQUEST, String.valueOf(e.getMessage()));
    }
    HttpReply.Content content =
        out -> {
          try (UserClients.Lease lease = leases.get()) {
            write(new RecordSearch(lease, given), isCsv, out);
          } catch (ClientException | IllegalArgumentException | HttpError e) {
            throw new IOException("the export has failed: " + e.getMessage(), e);
          }
        };
    // The name of an existing topic has only letters, digits and . _ -
    return HttpReply.longLived(
            isCsv ? "text/csv; charset=utf-8" : "application/x-ndjson; charset=utf-8", content)
        .with(
            "Content-Disposition",
            "attachment; filename=\"" + given.text("topic") + (isCsv ? ".csv\"" : ".jsonl\""));
  }

  /// CSV has keys and values in the chosen formats, and JSON as `produce` needs them.
  static void write(RecordSearch search, boolean isCsv, OutputStream out) throws IOException {
    out.write(
        (isCsv ? "\uFEFFpartition,offset,time,key,value,headers\r\n" : "")
            .getBytes(StandardCharsets.UTF_8));
    search.forEach(
        isCsv,
        record ->
            out.write(
                (isCsv ? row(record) : RecordPrinter.json(record, false) + "\n")
                    .getBytes(StandardCharsets.UTF_8)));
  }

  private static String row(DecodedRecord decoded) throws IOException {
    StoredRecord<byte[], byte[]> record = decoded.searched();
    String headers =
        record.headers().stream()
            .map(header -> header.name() + "=" + text(header.value()))
            .collect(Collectors.joining("\n"));
    return "%d,%d,%s,%s,%s,%s\r\n"
        .formatted(
            record.partition(),
            record.offset(),
            record.time(),
            cell(text(record.key())),
            cell(text(record.value())),
            cell(headers));
  }

  private static String text(byte @Nullable [] bytes) {
    return bytes == null
        ? ""
        : Printable.utf8(ByteBuffer.wrap(bytes))
            .orElseGet(() -> JsonLine.of(ByteBuffer.wrap(bytes)));
  }

  /// A spreadsheet runs a cell that begins like a formula, unless an apostrophe comes first.
  static String cell(String text) {
    boolean isFormula =
        !text.isEmpty()
            && ("\t\r\n".indexOf(text.charAt(0)) >= 0
                || text.stripLeading().matches("(?s)[-=+@\uFF0D\uFF1D\uFF0B\uFF20].*"));
    return "\"" + (isFormula ? "'" : "") + text.replace("\"", "\"\"") + "\"";
  }
}
