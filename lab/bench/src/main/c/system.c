// Preloaded into a node. Files in the folder SWITCHES turn its faults on: see SystemFaults.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>
#include <unistd.h>

#define BYTES_PER_MICROSECOND 20
#define SMALL_READ_BYTES 16384

static pthread_mutex_t disk = PTHREAD_MUTEX_INITIALIZER;

ssize_t pread64(int file, void *target, size_t size, off64_t position) {
  __typeof__(pread64) *next = dlsym(RTLD_NEXT, "pread64");
  if (size > SMALL_READ_BYTES && access(SWITCHES "/slow-reads", F_OK) == 0) {
    pthread_mutex_lock(&disk);
    usleep(size / BYTES_PER_MICROSECOND);
    pthread_mutex_unlock(&disk);
  }
  return next(file, target, size, position);
}

int pthread_create(pthread_t *thread, const pthread_attr_t *attributes, void *(*run)(void *), void *argument) {
  __typeof__(pthread_create) *next = dlsym(RTLD_NEXT, "pthread_create");
  return access(SWITCHES "/no-threads", F_OK) == 0 ? EAGAIN : next(thread, attributes, run, argument);
}
