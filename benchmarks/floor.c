// Measures the least that this machine charges for a replicated message without batching. Three single-threaded
// processes make only the unavoidable system calls: the leader receives 1 KB and forwards it to two mirrors, all write
// and fsync it, one mirror delivers it, and the leader confirms once both have acked.
//
// usage: cc -O2 -o floor benchmarks/floor.c && ./floor RATE SECONDS
#include <arpa/inet.h>
#include <err.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { BODY_BYTES = 1000, ACK_BYTES = 20, LINKS = 4, PUBLISHER = 0, CONSUMER = 3 };

static char buffer[BODY_BYTES];
static int links[LINKS][2];

static long check(long result) {
  if (result < 0) err(1, "system call");
  return result;
}

static void connect_link(int ends[2]) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
  socklen_t length = sizeof address;
  int on = 1, server = check(socket(AF_INET, SOCK_STREAM, 0));
  check(bind(server, (struct sockaddr *)&address, length));
  check(listen(server, 1));
  check(getsockname(server, (struct sockaddr *)&address, &length));
  ends[0] = check(socket(AF_INET, SOCK_STREAM, 0));
  check(connect(ends[0], (struct sockaddr *)&address, length));
  ends[1] = check(accept(server, NULL, NULL));
  for (int i = 0; i < 2; i++) check(setsockopt(ends[i], IPPROTO_TCP, TCP_NODELAY, &on, sizeof on));
}

static void receive(int link, int end, int bytes) { check(recv(links[link][end], buffer, bytes, MSG_WAITALL)); }

static void transmit(int link, int end, int bytes) { check(send(links[link][end], buffer, bytes, 0)); }

// Overwrites a preallocated file, as the journal does.
static int create_log(int messages) {
  int file = fileno(tmpfile());
  for (int i = 0; i < messages; i++) check(write(file, buffer, BODY_BYTES));
  check(fsync(file));
  return file;
}

// Node 0 is the leader. Link N leads to node N.
static void run_node(int node, int file, int messages) {
  for (long i = 0; i < messages; i++) {
    receive(node, 1, BODY_BYTES);
    for (int mirror = 1; node == 0 && mirror <= 2; mirror++) transmit(mirror, 0, BODY_BYTES);
    if (node == 1) transmit(CONSUMER, 1, BODY_BYTES);
    check(pwrite(file, buffer, BODY_BYTES, i * BODY_BYTES));
    check(fdatasync(file));
    for (int mirror = 1; node == 0 && mirror <= 2; mirror++) receive(mirror, 0, ACK_BYTES);
    transmit(node, 1, ACK_BYTES);
  }
  _exit(0);
}

static long now_nanos(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000000000L + time.tv_nsec;
}

static int compare(const void *a, const void *b) { return (*(long *)a > *(long *)b) - (*(long *)a < *(long *)b); }

static void report(const char *name, long *nanos, int count) {
  qsort(nanos, count, sizeof *nanos, compare);
  printf("%s: p50 %.2f ms, p99 %.2f ms\n", name, nanos[count / 2] / 1e6, nanos[count * 99L / 100] / 1e6);
}

int main(int count, char **arguments) {
  int rate = count == 3 ? atoi(arguments[1]) : 0, messages = rate > 0 ? rate * atoi(arguments[2]) : 0;
  if (messages <= 0) errx(64, "usage: floor RATE SECONDS");
  for (int i = 0; i < LINKS; i++) connect_link(links[i]);
  for (int node = 0; node < 3; node++) {
    int file = create_log(messages);
    if (check(fork()) == 0) run_node(node, file, messages);
  }
  long *deliveries = calloc(messages, sizeof(long)), *confirms = calloc(messages, sizeof(long)), start = now_nanos();
  for (int i = 0; i < messages; i++) {
    long due = start + i * 1000000000L / rate;
    clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &(struct timespec){due / 1000000000, due % 1000000000}, NULL);
    transmit(PUBLISHER, 0, BODY_BYTES);
    receive(CONSUMER, 0, BODY_BYTES);
    deliveries[i] = now_nanos() - due;
    receive(PUBLISHER, 0, ACK_BYTES);
    confirms[i] = now_nanos() - due;
  }
  while (wait(NULL) > 0) {}
  struct rusage usage;
  getrusage(RUSAGE_CHILDREN, &usage);
  double micros = (usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) * 1e6 + usage.ru_utime.tv_usec + usage.ru_stime.tv_usec;
  printf("CPU per message: %.0f µs\n", micros / messages);
  report("confirm", confirms, messages);
  report("delivery", deliveries, messages);
}
