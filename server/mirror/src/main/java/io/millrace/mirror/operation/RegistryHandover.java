package io.millrace.mirror.operation;

import io.millrace.metadata.record.MirrorRecord;
import io.millrace.mirror.remote.SourceSettings;
import io.millrace.mirror.schemas.LocalRegistry;
import io.millrace.mirror.schemas.SchemaCopy;
import io.millrace.mirror.state.Refusal;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The steps of commands for a mirror that copies schemas over HTTP. For other mirrors they do
/// nothing.
record RegistryHandover(Operation operation) {
  /// Prepares the registry for a mirror that is about to be stored.
  void prepare(MirrorRecord mirror) throws IOException, InterruptedException {
    Optional<String> importer =
        operation.services.image().mirrors().byName().values().stream()
            .filter(SourceSettings::hasRegistry)
            .map(MirrorRecord::name)
            .findFirst();
    boolean isImporter = importer.equals(Optional.of(mirror.name()));
    if (SourceSettings.hasRegistry(mirror)) {
      if (importer.isPresent() && !isImporter) {
        throw new Refusal(
            "mirror '%s' copies a registry already, and the IDs of two would collide. Leave out --registry",
            importer.get());
      }
      var _ = new SchemaCopy(operation.services, mirror).subjects();
      new LocalRegistry(operation.services).beginImport();
    } else if (isImporter) {
      endImport();
    }
  }

  /// Copies the schemas now, and returns what could not be copied.
  List<String> copy() throws IOException, InterruptedException {
    return SourceSettings.hasRegistry(operation.mirror())
        ? new SchemaCopy(operation.services, operation.mirror()).run()
        : List.of();
  }

  /// Like [#copy], but refuses if a schema is left behind.
  void copyAll() throws IOException, InterruptedException {
    List<String> problems = copy();
    if (!problems.isEmpty()) {
      throw new Refusal(
          "%s Delete it in one of the registries, or run 'millrace mirror add' again without --registry",
          problems.getFirst());
    }
  }

  /// Makes the registry this cluster's own, if all topics are.
  void finish(boolean isSourceRunning) throws IOException, InterruptedException {
    if (!SourceSettings.hasRegistry(operation.mirror())
        || !operation.store().topics(operation.name, state -> !state.isOwn()).isEmpty()) {
      return;
    }
    if (isSourceRunning && new LocalRegistry(operation.services).isImporting()) {
      operation.insist(this::copyAll);
    } else if (!isSourceRunning) {
      operation.warnings.add(
          "Schemas that were registered since the last pass are missing, even if their records are here. Register them with their IDs in mode IMPORT");
    }
    endImport();
    operation.insist(
        () -> {
          MirrorRecord mirror = operation.mirror();
          var settings =
              mirror.settings().stream()
                  .filter(each -> !each.name().equals(SourceSettings.REGISTRY))
                  .toList();
          operation.store().write(List.of(mirror.toBuilder().settings(settings).build()));
        });
  }

  private void endImport() throws IOException, InterruptedException {
    operation.insist(() -> new LocalRegistry(operation.services).endImport());
    operation.lines.add("Schemas are no longer copied. Register new ones here.");
  }
}
