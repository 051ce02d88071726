import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;

/// Upgrades older class files in a jar to the Java 8 format. The JVM excludes class files older
/// than Java 6 from its AOT cache, and verifies them slowly each time.
///
/// Usage: `java NewerClasses.java JAR`
final class NewerClasses {
  private static final int JAVA_8 = 52;
  private static final int VERSION_OFFSET = 6;

  private NewerClasses() {}

  public static void main(String[] args) throws IOException {
    Path jar = Path.of(args[0]);
    Path written = jar.resolveSibling(jar.getFileName() + ".new");
    boolean isChanged = false;
    try (JarFile source = new JarFile(jar.toFile());
        OutputStream file = Files.newOutputStream(written);
        JarOutputStream target = new JarOutputStream(file)) {
      List<JarEntry> entries = Collections.list(source.entries());
      for (JarEntry entry : entries) {
        byte[] content = source.getInputStream(entry).readAllBytes();
        if (entry.getName().endsWith(".class") && version(content) < JAVA_8) {
          content = newer(content, source);
          isChanged = true;
        }
        JarEntry copy = new JarEntry(entry.getName());
        copy.setTime(entry.getTime());
        target.putNextEntry(copy);
        target.write(content);
        target.closeEntry();
      }
    }
    if (isChanged) {
      Files.move(written, jar, StandardCopyOption.REPLACE_EXISTING);
    } else {
      Files.delete(written);
    }
  }

  private static int version(byte[] content) {
    return (content[VERSION_OFFSET] & 0xff) << 8 | (content[VERSION_OFFSET + 1] & 0xff);
  }

  private static byte[] newer(byte[] content, JarFile jar) {
    ClassHierarchyResolver inJar =
        ClassHierarchyResolver.ofResourceParsing(
            name -> {
              String path = name.descriptorString().substring(1).replace(";", ".class");
              try {
                JarEntry entry = jar.getJarEntry(path);
                return entry == null ? null : jar.getInputStream(entry);
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
    ClassFile format =
        ClassFile.of(
            ClassFile.StackMapsOption.GENERATE_STACK_MAPS,
            ClassFile.ClassHierarchyResolverOption.of(
                inJar.orElse(ClassHierarchyResolver.defaultResolver())),
            ClassFile.ConstantPoolSharingOption.NEW_POOL);
    ClassModel old = format.parse(content);
    return format.transformClass(
        old,
        ClassTransform.endHandler(target -> target.withVersion(JAVA_8, 0))
            .andThen(
                ClassTransform.transformingMethodBodies((code, element) -> code.with(element))));
  }
}
