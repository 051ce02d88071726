// Delays the fsyncs of a process. SlowFsync compiles this, and defines DELAY_NS and SPACING_NS.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>
#include <stdint.h>
#include <time.h>

#define SECOND_NS INT64_C(1000000000)

static int (*real_fsync)(int);
static int (*real_fdatasync)(int);
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static int64_t last_start_ns;

__attribute__((constructor)) static void find_real_functions(void) {
  real_fsync = dlsym(RTLD_NEXT, "fsync");
  real_fdatasync = dlsym(RTLD_NEXT, "fdatasync");
}

// Returns when the caller's operation may start. All threads share the volume's rate.
static int64_t reserve_start(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  int64_t start_ns = now.tv_sec * SECOND_NS + now.tv_nsec;
  pthread_mutex_lock(&lock);
  if (start_ns < last_start_ns + SPACING_NS) {
    start_ns = last_start_ns + SPACING_NS;
  }
  last_start_ns = start_ns;
  pthread_mutex_unlock(&lock);
  return start_ns;
}

// Sleeps without the lock, because a volume serves many operations at once.
static void await_volume(void) {
  int64_t end_ns = reserve_start() + DELAY_NS;
  struct timespec end = {.tv_sec = end_ns / SECOND_NS, .tv_nsec = end_ns % SECOND_NS};
  int outcome;
  do {
    outcome = clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &end, NULL);
  } while (outcome == EINTR);
}

int fsync(int file) {
  await_volume();
  return real_fsync(file);
}

int fdatasync(int file) {
  await_volume();
  return real_fdatasync(file);
}
