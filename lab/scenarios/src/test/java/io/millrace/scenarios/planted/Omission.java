package io.millrace.scenarios.planted;

import com.google.errorprone.annotations.Immutable;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.nio.file.Files;
import java.nio.file.Path;

/// Omitted code: a product method whose body is replaced by a return.
///
/// @param className the class that declares the method
@Immutable
record Omission(String className, String method, Instead instead) {

  /// What the method does instead.
  enum Instead {
    NOTHING,
    ANSWERS_TRUE,
    ANSWERS_FALSE,
    ANSWERS_EMPTY_LIST,
    ANSWERS_NO_ERROR;

    void write(CodeBuilder code) {
      switch (this) {
        case NOTHING -> code.return_();
        case ANSWERS_TRUE -> code.iconst_1().ireturn();
        case ANSWERS_FALSE -> code.iconst_0().ireturn();
        case ANSWERS_EMPTY_LIST ->
            code.invokestatic(
                    ConstantDescs.CD_List, "of", MethodTypeDesc.of(ConstantDescs.CD_List), true)
                .areturn();
        case ANSWERS_NO_ERROR -> {
          ClassDesc type = ClassDesc.of(ErrorCode.class.getName());
          code.getstatic(type, ErrorCode.NONE.name(), type).areturn();
        }
      }
    }
  }

  /// Writes the class without the code into a directory for a class path.
  void write(Path directory) throws IOException {
    String file = className.replace('.', '/') + ".class";
    ClassFile format = ClassFile.of();
    ClassModel original;
    try (InputStream bytes = Omission.class.getResourceAsStream("/" + file)) {
      if (bytes == null) {
        throw new IllegalStateException("there is no class " + className);
      }
      original = format.parse(bytes.readAllBytes());
    }
    if (original.methods().stream().noneMatch(each -> each.methodName().equalsString(method))) {
      throw new IllegalStateException("%s has no method %s".formatted(className, method));
    }
    ClassTransform change =
        ClassTransform.transformingMethodBodies(
            each -> each.methodName().equalsString(method), new Replacement(instead));
    Path target = directory.resolve(file);
    Files.createDirectories(target.getParent());
    Files.write(target, format.transformClass(original, change));
  }

  private record Replacement(Instead instead) implements CodeTransform {
    @Override
    public void accept(CodeBuilder builder, CodeElement element) {
      // Leaves it out.
    }

    @Override
    public void atEnd(CodeBuilder builder) {
      instead.write(builder);
    }
  }
}
