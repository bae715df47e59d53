/* Adds 10 ms to each fsync of one process. Loaded by LD_PRELOAD. */
#define _GNU_SOURCE
#include <sys/syscall.h>
#include <unistd.h>

#define DELAY_MICROS 10000

int fsync(int fd) {
  usleep(DELAY_MICROS);
  return syscall(SYS_fsync, fd);
}

int fdatasync(int fd) {
  usleep(DELAY_MICROS);
  return syscall(SYS_fdatasync, fd);
}
