import java.lang.classfile.CodeElement;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.LookupSwitchInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.util.ArrayList;
import java.util.List;

/// Finds `default` in switches over types.
///
/// The compiler calls `SwitchBootstraps.typeSwitch` for the index of the matching case, and
/// branches on that. A switch without `default` throws a `MatchException` if no case matches.
final class Switches {
  private Switches() {}

  /// The types, as in class files, that a method switches over with a `default`.
  static List<String> withDefault(MethodModel method) {
    List<String> types = new ArrayList<>();
    List<CodeElement> code = method.code().map(body -> body.elementList()).orElse(List.of());
    String type = null;
    for (CodeElement element : code) {
      Label others = null;
      switch (element) {
        case InvokeDynamicInstruction call when call.name().equalsString("typeSwitch") ->
            type = call.typeSymbol().parameterType(0).descriptorString();
        case TableSwitchInstruction branch -> others = branch.defaultTarget();
        case LookupSwitchInstruction branch -> others = branch.defaultTarget();
        default -> {}
      }
      if (others != null) {
        if (type != null && !isCompilers(instructionsAt(others, code))) {
          types.add(type.substring(1, type.length() - 1));
        }
        type = null;
      }
    }
    return types;
  }

  private static List<Instruction> instructionsAt(Label label, List<CodeElement> code) {
    return code.stream()
        .dropWhile(element -> !element.equals(label))
        .filter(Instruction.class::isInstance)
        .map(Instruction.class::cast)
        .limit(3)
        .toList();
  }

  /// Whether the compiler has added a `default`: one that throws, or, for a pattern within a
  /// pattern, one that goes back to the outer switch with the number of the next case.
  private static boolean isCompilers(List<Instruction> code) {
    return code.getFirst() instanceof NewObjectInstruction created
            && created.className().asInternalName().equals("java/lang/MatchException")
        || code.size() == 3
            && code.get(1).opcode().kind() == Opcode.Kind.STORE
            && code.get(2) instanceof BranchInstruction;
  }
}
