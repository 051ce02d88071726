package io.millrace.quorum.engine;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import org.apache.ratis.server.RaftServer;

/// Reaches the members of Ratis that have no public counterpart.
public final class EngineInternals {
  private EngineInternals() {}

  /// Takes the term, whether a listener may call it, and the reason.
  public static Method toFollower(RaftServer.Division division) throws NoSuchMethodException {
    return method(
        division, "changeToFollowerAndPersistMetadata", long.class, boolean.class, Object.class);
  }

  public static Method method(Object owner, String name, Class<?>... parameters)
      throws NoSuchMethodException {
    Method method = owner.getClass().getDeclaredMethod(name, parameters);
    method.setAccessible(true);
    return method;
  }

  public static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }
}
