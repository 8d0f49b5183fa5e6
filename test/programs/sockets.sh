# Processes on one machine communicate through a named pipe and a Unix domain socket.
prepare() { :; }

work() {
  mkfifo pipe && (echo through the pipe > pipe & cat pipe; wait)
  perl -MSocket -e '
    socket(my $server, AF_UNIX, SOCK_STREAM, 0); bind($server, sockaddr_un("socket")) or die "bind: $!\n"; listen($server, 1);
    if (!fork) { socket(my $c, AF_UNIX, SOCK_STREAM, 0); connect($c, sockaddr_un("socket")) or die "connect: $!\n"; syswrite($c, "through the socket\n"); exit }
    accept(my $c, $server); print scalar <$c>; wait'
  stat -c '%n %F' pipe socket && rm pipe socket && ls
}
