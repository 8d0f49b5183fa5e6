// A Perl script that performs seeded random namespace and attribute operations as several users. Perl can make any
// system call and is on every Debian system. The script prints each step with its errno, and periodically the whole
// tree, so file systems with the same semantics give the same output. Timestamps from the last 24 hours print as "now".
// Access times are printed only for files, because reading a directory or symbolic link updates them on a local disk.

/** Run as `perl -e PROGRAM SEED STEPS` in an empty directory. The system call numbers are for x86-64. */
export const randomSteps = String.raw`
use strict; use Fcntl; use POSIX ();
my ($seed, $steps) = @ARGV;
my $state = $seed * 2654435761 % 4294967296;
sub pick { $state = ($state * 1664525 + 1013904223) % 4294967296; int($state / 65536) % $_[0] }
sub one { $_[pick(scalar @_)] }
my @names = ('a', 'b', 'c');
sub path {
  my $path = join('/', map { one(@names) } 0 .. one(0, 0, 0, 1, 1, 2));
  my $odd = pick(40);
  return $odd == 0 ? "$path/" : $odd == 1 ? "$path/." : $odd == 2 ? "$path/.." : $odd == 3 ? 'x' x 256 : $odd == 4 ? '' : $path;
}
sub raw_lstat { my $buffer = ' ' x 144; $! = 0; syscall(6, my $path = $_[0], $buffer) < 0 ? () : unpack('Q3L4Qq3q6', $buffer) }
sub timestamp { $_[0] > time - 86400 ? 'now' : "$_[0].$_[1]" }
sub describe {
  my ($path) = @_;
  my (undef, undef, $links, $mode, $uid, $gid, undef, $device, $size, undef, undef, @times) = raw_lstat($path) or return "$path " . ($! + 0);
  my $type = $mode >> 12;
  return join(' ', $path, sprintf('%o', $mode), $uid, $gid, timestamp(@times[2, 3]), $type == 4 ? () : ($links, $device, $size), $type == 8 ? timestamp(@times[0, 1]) : (), $type == 10 ? readlink $path : ());
}
sub tree {
  my ($path) = @_;
  print '  ', describe($path), "\n";
  return if -l $path or !opendir(my $directory, $path);
  tree("$path/$_") for sort grep { !/^\.\.?$/ } readdir $directory;
}
my $number = 0;
my %steps = (
  create => sub { my ($path, $mode) = (path(), one(0644, 0600, 0666, 06755)); my $how = one(O_EXCL, O_TRUNC, 0); ("$path $how", sub { sysopen(FILE, $path, O_CREAT | O_WRONLY | O_NONBLOCK | $how, $mode) && syswrite(FILE, 'x' x $number) && close FILE }) },
  append => sub { my $path = path(); ($path, sub { sysopen(FILE, $path, O_WRONLY | O_APPEND | O_NONBLOCK) && syswrite(FILE, 'more') && close FILE }) },
  mkdir => sub { my ($path, $mode) = (path(), one(0755, 0777, 0700, 01777)); ("$path $mode", sub { mkdir $path, $mode }) },
  rmdir => sub { my $path = path(); ($path, sub { rmdir $path }) },
  unlink => sub { my $path = path(); ($path, sub { syscall(87, $path) >= 0 }) },
  rename => sub { my ($from, $to, $flags) = (path(), path(), one(0, 0, 0, 1, 2)); ("$from $to $flags", sub { syscall(316, -100, $from, -100, $to, $flags) >= 0 }) },
  link => sub { my ($from, $to) = (path(), path()); ("$from $to", sub { link $from, $to }) },
  symlink => sub { my ($to, $path) = (path(), path()); ("$to $path", sub { symlink $to, $path }) },
  chmod => sub { my ($path, $mode) = (path(), one(0644, 0755, 04755, 02775, 06777, 0)); ("$path $mode", sub { chmod $mode, $path }) },
  chown => sub { my ($path, $uid) = (path(), one(-1, 0, 1000)); my $gid = one(0, 1000, 2000, $uid < 0 ? () : -1); ("$path $uid $gid", sub { syscall(94, $path, $uid, $gid) >= 0 }) },
  truncate => sub { my ($path, $size) = (path(), pick(5000)); ("$path $size", sub { syscall(76, $path, $size) >= 0 }) },
  utimes => sub { my $path = path(); my @times = map { one([0, 1073741823], [0, 1073741822], [pick(1e9) - 2e8, pick(1e9)]) } 0 .. 1; ("$path @{$times[0]} @{$times[1]}", sub { syscall(280, -100, $path, pack('q4', map { @$_ } @times), 256) >= 0 }) },
  mkfifo => sub { my $path = path(); ($path, sub { POSIX::mkfifo($path, 0666) }) },
  setxattr => sub { my ($path, $name, $flags) = (path(), one('user.a', 'user.b', 'offshore.posix'), pick(3)); ("$path $name $flags", sub { syscall(189, $path, $name, my $value = "v$number", length "v$number", $flags) >= 0 }) },
  removexattr => sub { my ($path, $name) = (path(), one('user.a', 'user.b')); ("$path $name", sub { syscall(198, $path, $name) >= 0 }) },
  getxattr => sub { my ($path, $name) = (path(), one('user.a', 'user.b')); ("$path $name", sub { my $value = ' ' x 9; my $got = syscall(192, $path, $name, $value, 9); print "  $got ", substr($value, 0, $got), "\n" if $got >= 0; $got >= 0 }) },
  stat => sub { my $path = path(); ($path, sub { print '  ', describe($path), "\n"; 1 }) },
);
umask 022;
chmod 0777, '.';
while ($number++ < $steps) {
  my $name = one(qw(create create mkdir mkdir symlink link rename), sort keys %steps);
  my ($arguments, $do) = $steps{$name}->();
  my ($uid, $groups) = @{one([0, '0 0'], [0, '0 0'], [1000, '1000 2000'], [1000, '1000 1000'])};
  $) = $groups; $> = $uid; $! = 0;
  my $done = $do->();
  my $error = $done ? 0 : $! + 0;
  $> = 0; $) = '0 0';
  print "$number $uid $name $arguments: $error\n";
  tree('.') if $number % 20 == 0;
}
`;
