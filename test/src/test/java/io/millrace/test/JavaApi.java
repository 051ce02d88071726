package io.millrace.test;

import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Describes the public API of classes as lines of text.
final class JavaApi {
  private JavaApi() {}

  /// Returns the project's types that are reachable from the signatures of `roots`, by name. Types
  /// in `internal` packages are not part of the API.
  static SortedMap<String, Class<?>> reachableFrom(List<Class<?>> roots) {
    SortedMap<String, Class<?>> found = new TreeMap<>();
    ArrayDeque<Type> open = new ArrayDeque<>(roots);
    for (Type type = open.poll(); type != null; type = open.poll()) {
      switch (type) {
        case Class<?> array when array.isArray() -> open.add(array.getComponentType());
        case Class<?> named -> {
          if (named.getName().startsWith("io.millrace.")
              && !named.getName().contains(".internal.")
              && isVisible(named.getModifiers())
              && found.put(named.getName(), named) == null) {
            open.addAll(usedBy(named));
          }
        }
        case ParameterizedType generic -> {
          open.add(generic.getRawType());
          open.addAll(List.of(generic.getActualTypeArguments()));
        }
        case WildcardType wildcard -> {
          open.addAll(List.of(wildcard.getUpperBounds()));
          open.addAll(List.of(wildcard.getLowerBounds()));
        }
        case GenericArrayType array -> open.add(array.getGenericComponentType());
        default -> {}
      }
    }
    return found;
  }

  private static List<Type> usedBy(Class<?> type) {
    List<Type> used = new ArrayList<>(supertypes(type));
    used.addAll(List.of(type.getDeclaredClasses()));
    Stream.ofNullable(type.getPermittedSubclasses()).flatMap(Stream::of).forEach(used::add);
    Stream.ofNullable(type.getDeclaringClass()).forEach(used::add);
    for (Member member : members(type)) {
      if (member instanceof Executable code) {
        used.addAll(List.of(code.getGenericParameterTypes()));
        used.addAll(List.of(code.getGenericExceptionTypes()));
        used.add(code.getAnnotatedReturnType().getType());
      } else {
        used.add(((Field) member).getGenericType());
      }
    }
    return used;
  }

  /// Returns a line for the type, for each of its supertypes and for each of its members.
  static SortedSet<String> describe(Class<?> type) {
    SortedSet<String> lines = new TreeSet<>(List.of(type.toGenericString()));
    supertypes(type).forEach(each -> lines.add("is " + each.getTypeName()));
    for (Member member : members(type)) {
      lines.add(
          member instanceof Executable code
              ? code.toGenericString()
              : ((Field) member).toGenericString());
    }
    SortedSet<String> brief = new TreeSet<>();
    lines.forEach(
        line ->
            brief.add(
                line.replace(type.getName() + ".", "")
                    .replaceAll("java\\.(lang|util)\\.|io\\.millrace\\.|^public ", "")));
    return brief;
  }

  /// Returns the methods that an application's implementation of the type must provide.
  static List<String> requiredMethods(Class<?> type) {
    return type.isSealed()
        ? List.of()
        : Stream.of(type.getDeclaredMethods())
            .filter(
                method ->
                    Modifier.isAbstract(method.getModifiers()) && method.getDefaultValue() == null)
            .map(Method::getName)
            .sorted()
            .toList();
  }

  private static List<Type> supertypes(Class<?> type) {
    return Stream.concat(
            Stream.ofNullable(type.getGenericSuperclass()), Stream.of(type.getGenericInterfaces()))
        .filter(each -> !each.equals(Object.class))
        .toList();
  }

  private static List<Member> members(Class<?> type) {
    return Stream.<Member[]>of(
            type.getDeclaredConstructors(), type.getDeclaredMethods(), type.getDeclaredFields())
        .flatMap(Stream::of)
        .filter(member -> isVisible(member.getModifiers()) && !member.isSynthetic())
        .toList();
  }

  private static boolean isVisible(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }
}
