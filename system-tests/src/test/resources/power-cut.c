/* Stops the ext4 file system at a directory without writing its dirty pages or its journal, as a power cut does. */
#include <fcntl.h>
#include <linux/major.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#define EXT4_IOC_SHUTDOWN _IOR('X', 125, uint32_t)
#define EXT4_GOING_FLAGS_NOLOGFLUSH 2

int main(int argc, char **argv) {
  struct stat own, parent;
  uint32_t flags = EXT4_GOING_FLAGS_NOLOGFLUSH;
  int fd = argc == 2 ? open(argv[1], O_RDONLY | O_DIRECTORY) : -1;
  /* Any other directory would stop a file system of the machine. */
  if (fd < 0 || fstat(fd, &own) || fstatat(fd, "..", &parent, 0) || own.st_dev == parent.st_dev
      || major(own.st_dev) != LOOP_MAJOR) {
    fputs("expected the mount point of a loop device\n", stderr);
    return 1;
  }
  if (ioctl(fd, EXT4_IOC_SHUTDOWN, &flags)) {
    perror(argv[1]);
    return 1;
  }
  return 0;
}
