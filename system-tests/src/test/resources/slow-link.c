/*
 * slow-link TUN DEVICE DELAY_MILLIS MEGABITS LOSS_PER_MILLE
 *
 * Forwards IPv4 packets from a TUN device to a network device with a delay, a rate limit and random loss, because not
 * every kernel has netem. Prints a line when it is ready, and exits at the end of its standard input.
 */
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <netinet/ip.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

#define MILLISECOND 1000000LL
#define SECOND (1000 * MILLISECOND)
/* Like a router with a full buffer, the link drops a packet that would wait longer for its turn. */
#define MAX_WAIT (40 * MILLISECOND)
#define SLOTS 8192

static struct packet {
  int64_t due;
  ssize_t length;
  union {
    struct ip header;
    char bytes[1500];
  };
} ring[SLOTS];

static int64_t now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * SECOND + time.tv_nsec;
}

int main(int argc, char **argv) {
  if (argc != 6) errx(2, "usage: slow-link TUN DEVICE DELAY_MILLIS MEGABITS LOSS_PER_MILLE");
  int64_t delay = atoi(argv[3]) * MILLISECOND, busy_until = 0;
  int megabits = atoi(argv[4]), loss = atoi(argv[5]);

  struct ifreq request = {.ifr_flags = IFF_TUN | IFF_NO_PI};
  strncpy(request.ifr_name, argv[1], IFNAMSIZ - 1);
  int in = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
  if (in < 0 || ioctl(in, TUNSETIFF, &request) < 0) err(1, "%s", argv[1]);
  int out = socket(AF_INET, SOCK_RAW, IPPROTO_RAW);
  if (out < 0 || setsockopt(out, SOL_SOCKET, SO_BINDTODEVICE, argv[2], strlen(argv[2])) < 0) err(1, "%s", argv[2]);
  srandom(getpid());
  puts("ready");
  fflush(stdout);

  struct pollfd inputs[] = {{.fd = STDIN_FILENO, .events = POLLIN}, {.fd = in, .events = POLLIN}};
  for (uint64_t head = 0, tail = 0; !inputs[0].revents;) {
    struct packet *next = &ring[tail % SLOTS];
    next->length = read(in, next->bytes, sizeof next->bytes);
    int64_t time = now();
    int has_capacity = busy_until - time < MAX_WAIT && tail - head < SLOTS - 1;
    if (next->length > 0 && next->header.ip_v == 4 && has_capacity && random() % 1000 >= loss) {
      busy_until = (busy_until > time ? busy_until : time) + next->length * 8000 / megabits;
      next->due = busy_until + delay;
      tail++;
    }
    for (; head < tail && ring[head % SLOTS].due <= time; head++) {
      struct packet *due = &ring[head % SLOTS];
      struct sockaddr_in to = {.sin_family = AF_INET, .sin_addr = due->header.ip_dst};
      sendto(out, due->bytes, due->length, MSG_DONTWAIT, (struct sockaddr *) &to, sizeof to);
    }
    poll(inputs, 2, head == tail ? -1 : (ring[head % SLOTS].due - time) / MILLISECOND + 1);
  }
  return 0;
}
