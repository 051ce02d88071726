import java.io.IOException;
import java.lang.classfile.Annotation;
import java.lang.classfile.ClassElement;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.attribute.InnerClassesAttribute;
import java.lang.classfile.attribute.PermittedSubclassesAttribute;
import java.lang.classfile.attribute.RuntimeVisibleAnnotationsAttribute;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A class file. Classes are named as in Java, and a nested class counts as part of its enclosing
/// class.
record CompiledClass(ClassModel model, String name) {
  private static final Pattern TYPE_IN_DESCRIPTOR = Pattern.compile("L([\\w/$]+)[;<]");

  static CompiledClass read(Path file) throws IOException {
    ClassModel model = ClassFile.of().parse(file);
    return new CompiledClass(model, topLevel(model.thisClass().asInternalName()));
  }

  private static String topLevel(String internalName) {
    int nested = internalName.indexOf('$');
    return (nested < 0 ? internalName : internalName.substring(0, nested)).replace('/', '.');
  }

  /// The classes that this one depends on, excluding those that it only lists. A sealed interface
  /// lists its permitted subtypes, and a picocli command its subcommands.
  Set<String> uses() {
    // The constant pool of a copy contains only what the copy references.
    ClassFile copier =
        ClassFile.of(
            ClassFile.ConstantPoolSharingOption.NEW_POOL,
            ClassFile.DebugElementsOption.DROP_DEBUG,
            ClassFile.StackMapsOption.DROP_STACK_MAPS);
    byte[] copy =
        copier.transformClass(
            model,
            (builder, element) -> {
              if (!isList(element)) {
                builder.with(element);
              }
            });
    Set<String> uses = new TreeSet<>();
    for (PoolEntry entry : copier.parse(copy).constantPool()) {
      switch (entry) {
        case ClassEntry used when !used.asInternalName().startsWith("[") ->
            uses.add(topLevel(used.asInternalName()));
        // Also covers arrays and generic types; other strings rarely match a project class name.
        case Utf8Entry text -> {
          Matcher types = TYPE_IN_DESCRIPTOR.matcher(text.stringValue());
          while (types.find()) {
            uses.add(topLevel(types.group(1)));
          }
        }
        default -> {}
      }
    }
    uses.remove(name);
    return uses;
  }

  private static boolean isList(ClassElement element) {
    return switch (element) {
      case PermittedSubclassesAttribute _, InnerClassesAttribute _ -> true;
      case RuntimeVisibleAnnotationsAttribute all ->
          all.annotations().stream().anyMatch(CompiledClass::isCommand);
      default -> false;
    };
  }

  private static boolean isCommand(Annotation annotation) {
    return annotation.className().equalsString("Lpicocli/CommandLine$Command;");
  }
}
