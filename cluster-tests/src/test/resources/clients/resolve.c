// SPDX-License-Identifier: Apache-2.0
// Prints all IPv4 addresses of a host name, as the C library finds them.
#include <arpa/inet.h>
#include <netdb.h>
#include <stdio.h>
#include <sys/socket.h>

int main(int count, char **arguments) {
  struct addrinfo wanted = {.ai_family = AF_UNSPEC, .ai_socktype = SOCK_STREAM}, *found;
  if (count != 2) {
    return 2;
  }
  int error = getaddrinfo(arguments[1], "80", &wanted, &found);
  if (error) {
    printf("%s: %s\n", arguments[1], gai_strerror(error));
    return 1;
  }
  for (struct addrinfo *each = found; each; each = each->ai_next) {
    char text[INET_ADDRSTRLEN];
    if (each->ai_family == AF_INET) {
      puts(inet_ntop(AF_INET, &((struct sockaddr_in *)each->ai_addr)->sin_addr, text, sizeof text));
    }
  }
  return 0;
}
