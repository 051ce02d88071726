import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.MethodParameterInfo;
import java.lang.classfile.attribute.MethodParametersAttribute;
import java.lang.reflect.AccessFlag;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Checks the rules of CONTRIBUTING.md that can be verified from a module's class files. Generated
/// code is exempt from all but the package order.
///
/// Usage: `Rules [TARGET CLASSPATH]...`: the build folder and the class path of each module. Prints
/// any violations, and exits with code 1 if there are some.
public final class Rules {
  private static final int MAX_IN_A_CYCLE = 5;
  private static final int MAX_PARAMETERS = 8;

  private static final int MAX_TYPES_IN_A_PACKAGE = 40;

  private final List<CompiledClass> classes;
  private final Set<String> generated;
  private final ClassLoader classPath;
  private final Map<String, Set<String>> uses = new TreeMap<>();
  private final List<String> violations = new ArrayList<>();

  private Rules(List<CompiledClass> classes, Set<String> generated, ClassLoader classPath) {
    this.classes = classes;
    this.generated = generated;
    this.classPath = classPath;
    for (CompiledClass compiled : classes) {
      uses.computeIfAbsent(compiled.name(), _ -> new TreeSet<>()).addAll(compiled.uses());
    }
    uses.values().forEach(used -> used.retainAll(uses.keySet()));
  }

  public static void main(String[] args) throws IOException {
    List<String> violations = new ArrayList<>();
    for (int i = 0; i < args.length; i += 2) {
      violations.addAll(check(Path.of(args[i]), args[i + 1]));
    }
    violations.forEach(System.err::println);
    if (!violations.isEmpty()) {
      System.exit(1);
    }
  }

  /// Returns a sentence or two for each violation.
  static List<String> check(Path target, String classPath) throws IOException {
    Path directory = target.resolve("classes");
    List<URL> places = new ArrayList<>(List.of(directory.toUri().toURL()));
    for (String place : classPath.split(File.pathSeparator)) {
      places.add(Path.of(place).toUri().toURL());
    }
    List<CompiledClass> classes = new ArrayList<>();
    for (Path file : files(directory, ".class")) {
      classes.add(CompiledClass.read(file));
    }
    Set<String> generated = generated(target.resolve("generated-sources"));
    try (var loader = new URLClassLoader(places.toArray(URL[]::new), null)) {
      Rules rules = new Rules(classes, generated, loader);
      rules.checkAll();
      return rules.violations;
    }
  }

  private static List<Path> files(Path directory, String ending) throws IOException {
    if (!Files.exists(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(file -> file.toString().endsWith(ending)).sorted().toList();
    }
  }

  /// The names of classes whose sources are in folders such as `generated-sources/messages`.
  private static Set<String> generated(Path sources) throws IOException {
    return files(sources, ".java").stream()
        .map(sources::relativize)
        .map(file -> file.subpath(1, file.getNameCount()).toString())
        .map(file -> file.replace(".java", "").replace(File.separatorChar, '.'))
        .collect(Collectors.toSet());
  }

  private void checkAll() {
    checkPackages();
    checkPackageSizes();
    checkKnots();
    for (CompiledClass compiled : classes) {
      if (!generated.contains(compiled.name())) {
        checkDoors(compiled);
        compiled.model().methods().forEach(method -> checkMethod(compiled.name(), method));
      }
    }
  }

  private void report(String violation, Object... details) {
    violations.add(violation.formatted(details));
  }

  private void checkPackages() {
    Map<String, Set<String>> packages = new TreeMap<>();
    uses.forEach(
        (user, names) ->
            packages
                .computeIfAbsent(packageOf(user), _ -> new TreeSet<>())
                .addAll(names.stream().map(Rules::packageOf).toList()));
    for (Set<String> circle : Knots.of(packages)) {
      if (circle.size() > 1) {
        Knots.Cut cut = Knots.cut(packages, circle);
        report(
            "Packages depend on each other in a cycle: %s. Cut it where %s uses %s: %s.",
            String.join(", ", circle),
            cut.from(),
            cut.to(),
            String.join(", ", between(cut.from(), cut.to())));
      }
    }
  }

  private void checkPackageSizes() {
    Map<String, Integer> sizes = new TreeMap<>();
    for (String name : uses.keySet()) {
      if (!generated.contains(name) && !name.endsWith("package-info")) {
        sizes.merge(packageOf(name), 1, Integer::sum);
      }
    }
    sizes.forEach(
        (name, size) -> {
          if (size > MAX_TYPES_IN_A_PACKAGE) {
            report(
                "Package %s has %d types, and the maximum is %d. Split it by subject.",
                name, size, MAX_TYPES_IN_A_PACKAGE);
          }
        });
  }

  /// Lists the class dependencies from one package to another.
  private List<String> between(String user, String used) {
    return uses.entrySet().stream()
        .filter(entry -> packageOf(entry.getKey()).equals(user))
        .flatMap(
            entry ->
                entry.getValue().stream()
                    .filter(name -> packageOf(name).equals(used))
                    .map(name -> entry.getKey() + " -> " + name))
        .toList();
  }

  private static String packageOf(String name) {
    return name.substring(0, Math.max(0, name.lastIndexOf('.')));
  }

  private void checkKnots() {
    Map<String, Set<String>> written = new TreeMap<>(uses);
    written.keySet().removeAll(generated);
    for (Set<String> knot : Knots.of(written)) {
      if (knot.size() > MAX_IN_A_CYCLE) {
        Knots.Cut cut = Knots.cut(written, knot);
        report(
            "%d classes form a dependency cycle, and the maximum is %d: %s. Cut it where %s uses %s, which leaves %d.",
            knot.size(), MAX_IN_A_CYCLE, String.join(", ", knot), cut.from(), cut.to(), cut.left());
      }
    }
  }

  private void checkDoors(CompiledClass compiled) {
    for (String call : Doors.passedBy(compiled)) {
      report("%s %s.", compiled.name(), call);
    }
  }

  private void checkMethod(String owner, MethodModel method) {
    String name = method.methodName().stringValue();
    for (String type : Switches.withDefault(method)) {
      if (isSealed(type)) {
        report(
            "%s.%s has a default in a switch over %s, which is sealed: a new kind would go unnoticed.",
            owner, name, type.replace('/', '.'));
      }
    }
    int parameters = parameters(method);
    if (name.equals("<init>") && parameters > MAX_PARAMETERS) {
      report(
          "%s has a constructor with %d parameters, and the maximum is %d.",
          owner, parameters, MAX_PARAMETERS);
    }
  }

  /// Whether a type is sealed and not part of the JDK, whose new subtypes do not matter here.
  private boolean isSealed(String type) {
    if (type.startsWith("java/")) {
      return false;
    }
    try (InputStream file = classPath.getResourceAsStream(type + ".class")) {
      return file != null
          && ClassFile.of()
              .parse(file.readAllBytes())
              .findAttribute(Attributes.permittedSubclasses())
              .isPresent();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// How many parameters a method has in its source.
  private static int parameters(MethodModel method) {
    List<MethodParameterInfo> parameters =
        method
            .findAttribute(Attributes.methodParameters())
            .map(MethodParametersAttribute::parameters)
            .orElse(List.of());
    return (int) parameters.stream().filter(each -> !each.has(AccessFlag.SYNTHETIC)).count();
  }
}
