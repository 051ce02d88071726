import java.lang.classfile.constantpool.InterfaceMethodRefEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Finds JDK calls that bypass the doors of `host`, and that the simulator therefore could not
/// replay.
enum Doors {
  CLOCK(
      """
      java/lang/System\\.(currentTimeMillis|nanoTime).*
      java/time/\\w+\\.now.*
      java/time/(Clock|InstantSource)\\.(system|tick).*
      java/util/(Date|GregorianCalendar)\\.<init>\\(\\).*
      java/util/Calendar\\.getInstance.*
      java/lang/Thread\\.sleep.*
      java/lang/(Object\\.wait|Thread\\.join)\\([JL].*
      java/util/concurrent/TimeUnit\\.(sleep|timed).*
      java/util/concurrent/locks/\\w+\\.(awaitNanos|awaitUntil|parkNanos|parkUntil).*
      java/util/concurrent/(?!TimeUnit).*JLjava/util/concurrent/TimeUnit;\\).*
      """),
  ENTROPY(
      """
      java/lang/Math\\.random.*
      java/util/(Random|SplittableRandom)\\.<init>\\(\\).*
      java/util/concurrent/ThreadLocalRandom\\..*
      java/util/random/RandomGenerator[\\w$]*\\.(getDefault|of\\(|create\\(\\)).*
      java/security/SecureRandom\\..*
      java/util/UUID\\.randomUUID.*
      java/util/Collections\\.shuffle\\(Ljava/util/List;\\).*
      """),
  TASKS(
      """
      java/lang/Thread\\.(<init>|start|of|startVirtualThread).*
      java/util/concurrent/(Executors|\\w*ThreadPoolExecutor|ForkJoinPool|StructuredTaskScope)\\..*
      java/util/concurrent/CompletableFuture\\.(\\w+Async|orTimeout|completeOnTimeout).*
      java/util/Timer\\..*
      java/util/\\w+\\.parallelStream.*
      java/util/stream/\\w+\\.parallel\\(.*
      java/lang/(ProcessBuilder\\.start|Runtime\\.exec).*
      """),
  DISK(
      """
      java/nio/file/Files\\..*
      java/nio/file/Path\\.toRealPath.*
      java/nio/channels/\\w*FileChannel\\.open.*
      java/io/(File(In|Out|Read|Writ)\\w+|RandomAccessFile)\\..*
      java/(io/Print\\w+|util/(Formatter|zip/ZipFile|jar/JarFile))\\.<init>\\(Ljava/(lang/String|io/File);.*
      java/util/Scanner\\.<init>\\(Ljava/(io/File|nio/file/Path);.*
      java/io/File\\.(?!<init>|get|to).*
      """),
  NET(
      """
      java/net/(\\w*Socket|URL|NetworkInterface)\\..*
      java/net/http/.*
      java/net/InetAddress\\.(getByName|getAllByName|getLocalHost).*
      java/net/InetSocketAddress\\.<init>\\(Ljava/lang/String;.*
      java/nio/channels/(\\w*SocketChannel|DatagramChannel|Selector)\\.open.*
      """);

  /// The JDK implementations of the doors, tools that are never simulated, and the simulator.
  private static final List<String> EXEMPT =
      List.of(
          "io.millrace.host.jdk.",
          "io.millrace.generator.",
          "io.millrace.runner.",
          "io.millrace.cli.",
          "io.millrace.console.",
          "io.millrace.formats.",
          "io.millrace.ops.",
          "io.millrace.rest.",
          "io.millrace.schema.",
          "io.millrace.bench.",
          "io.millrace.bucket.",
          "io.millrace.chaos.",
          "io.millrace.nodes.",
          "io.millrace.simulator.",
          "io.millrace.test.",
          // Wraps a connection of Net in the type that the HTTP library takes.
          "io.millrace.http.PeerSocket",
          // The JVM loads native libraries from real files only.
          "io.millrace.protocol.record.NativeCodecs");

  private final Pattern waysPast;

  /// Patterns of `owner.method(parameters)result`, one per line.
  Doors(String waysPast) {
    this.waysPast = Pattern.compile(waysPast.strip().replace('\n', '|'));
  }

  /// Returns the calls of a class that bypass a door, each with the door that it should use.
  static List<String> passedBy(CompiledClass compiled) {
    List<String> calls = new ArrayList<>();
    if (EXEMPT.stream().anyMatch(compiled.name()::startsWith)) {
      return calls;
    }
    for (PoolEntry entry : compiled.model().constantPool()) {
      if (entry instanceof MethodRefEntry || entry instanceof InterfaceMethodRefEntry) {
        MemberRefEntry method = (MemberRefEntry) entry;
        String call = method.owner().asInternalName() + "." + method.name().stringValue();
        for (Doors door : values()) {
          if (door.waysPast.matcher(call + method.type().stringValue()).matches()) {
            calls.add("calls " + call.replace('/', '.') + ", bypassing the door " + door);
          }
        }
      }
    }
    return calls;
  }
}
