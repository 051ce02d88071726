package io.millrace.runner;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// A checkout, with the modules that its root POM lists.
record Project(Path root, Pom pom, List<BuiltModule> modules) {
  /// @param overrides the properties of the command line
  static Project read(Path root, Map<String, String> overrides) throws IOException {
    Pom pom = Pom.read(root);
    Map<String, String> inherited = pom.children("properties");
    List<BuiltModule> modules = new ArrayList<>();
    for (String name : pom.texts("modules/module")) {
      Path directory = root.resolve(name);
      Pom own = Pom.read(directory);
      Map<String, String> properties = new TreeMap<>(inherited);
      properties.putAll(own.children("properties"));
      properties.putAll(overrides);
      String tests = own.children("build").getOrDefault("testSourceDirectory", "src/test/java");
      modules.add(new BuiltModule(name, directory, directory.resolve(tests), properties));
    }
    return new Project(root, pom, modules);
  }

  BuiltModule module(String name) {
    Path directory = root.resolve(name).normalize();
    return modules.stream()
        .filter(each -> each.directory().equals(directory))
        .findFirst()
        .orElseThrow(
            () ->
                new UsageException(
                    "there is no module '%s'; give its folder, such as server/storage"
                        .formatted(name)));
  }

  /// Returns the modules that `-pl` and `-am` select.
  List<BuiltModule> select(Options options) throws IOException {
    Set<BuiltModule> selected = new LinkedHashSet<>();
    Set<BuiltModule> excluded = new HashSet<>();
    for (String name : options.modules()) {
      if (name.startsWith("!")) {
        excluded.add(module(name.substring(1)));
      } else {
        selected.add(module(name));
        if (options.withDependencies()) {
          selected.addAll(dependencies(module(name)));
        }
      }
    }
    return modules.stream()
        .filter(each -> (selected.isEmpty() || selected.contains(each)) && !excluded.contains(each))
        .toList();
  }

  private List<BuiltModule> dependencies(BuiltModule module) throws IOException {
    String classPath = module.classPath();
    return modules.stream()
        .filter(each -> classPath.contains(each.target() + File.separator))
        .toList();
  }
}
