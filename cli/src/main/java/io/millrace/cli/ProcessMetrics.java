package io.millrace.cli;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import io.millrace.listeners.metrics.Exposition;
import io.millrace.listeners.metrics.Labels;
import io.millrace.listeners.metrics.MetricSource;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;

/// The metrics of this process, under the names that Prometheus' own clients give them. Values that
/// the platform does not provide are left out.
final class ProcessMetrics implements MetricSource {
  private static final Path STATUS = Path.of("/proc/self/status");
  private static final Path IO = Path.of("/proc/self/io");

  /// The shortest time over which the load of the machine is measured.
  private static final long LOAD_NANOS = 1_000_000_000L;

  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private long loadNanos = System.nanoTime();

  @GuardedBy("lock")
  private double load;

  @Override
  public void writeTo(Exposition page) throws IOException {
    writeMemory(page);
    writeCollections(page);
    page.gauge("jvm_threads_current", "Platform threads.");
    page.sample(ManagementFactory.getThreadMXBean().getThreadCount());
    page.gauge("process_start_time_seconds", "Start time of the process since the Unix epoch.");
    page.sample(Labels.NONE, ManagementFactory.getRuntimeMXBean().getStartTime() / 1000.0);
    if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
      writeProcessor(page, system);
    }
    writeFiles(page);
  }

  private static void writeMemory(Exposition page) throws IOException {
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    Labels heap = Labels.of("area", "heap");
    Labels other = Labels.of("area", "nonheap");
    page.gauge("jvm_memory_used_bytes", "Memory that the JVM uses.");
    page.sample(heap, memory.getHeapMemoryUsage().getUsed());
    page.sample(other, memory.getNonHeapMemoryUsage().getUsed());
    page.gauge("jvm_memory_committed_bytes", "Memory that the JVM holds.");
    page.sample(heap, memory.getHeapMemoryUsage().getCommitted());
    page.sample(other, memory.getNonHeapMemoryUsage().getCommitted());
    page.gauge("jvm_memory_max_bytes", "Maximum memory of the JVM; -1 is no limit.");
    page.sample(heap, memory.getHeapMemoryUsage().getMax());
    page.sample(other, memory.getNonHeapMemoryUsage().getMax());
  }

  private static void writeCollections(Exposition page) throws IOException {
    page.summary("jvm_gc_collection_seconds", "Time spent on garbage collection.");
    for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      page.total(
          Labels.of("gc", collector.getName()),
          collector.getCollectionCount(),
          collector.getCollectionTime() / 1000.0);
    }
  }

  /// Returns the CPU utilization since the previous call.
  private double load(OperatingSystemMXBean system) {
    lock.lock();
    try {
      long now = System.nanoTime();
      if (now - loadNanos > LOAD_NANOS) {
        loadNanos = now;
        load = Math.max(0, system.getCpuLoad());
      }
      return load;
    } finally {
      lock.unlock();
    }
  }

  private void writeProcessor(Exposition page, OperatingSystemMXBean system) throws IOException {
    page.counter("process_cpu_seconds_total", "CPU time of the process.");
    page.sample(Labels.NONE, system.getProcessCpuTime() / 1e9);
    double idle = 1 - load(system);
    String help = "Idle share of this machine's processors, since no threads are kept for it.";
    page.gauge("kafka_network_socketserver_networkprocessoravgidle_percent", help);
    page.sample(Labels.NONE, idle);
    page.gauge("kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent", help);
    page.sample(Labels.NONE, idle);
    if (system instanceof UnixOperatingSystemMXBean unix) {
      page.gauge("process_open_fds", "Open files and connections.");
      page.sample(unix.getOpenFileDescriptorCount());
      page.gauge("process_max_fds", "Maximum number of open files and connections.");
      page.sample(unix.getMaxFileDescriptorCount());
    }
  }

  private static void writeFiles(Exposition page) throws IOException {
    Long resident = numbers(STATUS).get("VmRSS");
    if (resident != null) {
      page.gauge("process_resident_memory_bytes", "Resident memory of the process.");
      page.sample(resident * 1024);
    }
    Map<String, Long> io = numbers(IO);
    if (io.containsKey("read_bytes") && io.containsKey("write_bytes")) {
      page.gauge("kafka_server_kafkaserver_linux_disk_read_bytes", "Bytes read from disks.");
      page.sample(io.get("read_bytes"));
      page.gauge("kafka_server_kafkaserver_linux_disk_write_bytes", "Bytes written to disks.");
      page.sample(io.get("write_bytes"));
    }
  }

  /// The lines `name: number` of a file, without their units. Empty where there is no such file.
  private static Map<String, Long> numbers(Path file) {
    Map<String, Long> numbers = new TreeMap<>();
    try {
      for (String line : Files.readString(file).split("\n", -1)) {
        String[] parts = line.split(":?\\s+", -1);
        if (parts.length > 1 && parts[1].matches("\\d{1,18}")) {
          numbers.put(parts[0], Long.parseLong(parts[1]));
        }
      }
    } catch (IOException e) {
      return Map.of();
    }
    return numbers;
  }
}
