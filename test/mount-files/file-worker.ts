// A child process that makes file system calls on request, one at a time. It is written in Perl, which is on every
// Debian system and can call mmap(2).

import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';

export interface CallResult {
  /** The return value of the call, or its errno name. */
  readonly result: string;
  readonly bytes: Buffer;
}

/** System call numbers, in this order: read, write, mmap, msync, munmap, pread, pwrite, fsync, fallocate, renameat2. */
const systemCalls: Readonly<Record<string, readonly number[]>> = {
  x64: [0, 1, 9, 26, 11, 17, 18, 74, 285, 316],
  arm64: [63, 64, 222, 227, 215, 67, 68, 82, 47, 276],
};

/**
 * Each request and response is a line of fields, the last of which is the length of the payload that follows. Data is
 * copied to and from memory mappings through a pipe. `select N` chooses the open file that later calls use.
 */
const program = `
use strict; no warnings; use Errno; use Fcntl;
my ($read, $write, $mmap, $msync, $munmap, $pread, $pwrite, $fsync, $fallocate, $renameat2) = map { $_ + 0 } @ARGV;
$| = 1; binmode STDIN; binmode STDOUT;
my ($file, $map, $mapped, $mapStart); my $part = 32768; my @files; my $selected = 0;
pipe(my $out, my $in);
sub result { my $n = shift; return $n if defined($n) && $n ne '' && $n != -1; my ($name) = grep { $!{$_} } sort keys %!; return $name // 'false' }
sub status { @_ ? sprintf('%s:%d:%o', @_[1, 3], $_[2] & 07777) : result(undef) }
while (defined(my $line = <STDIN>)) {
  my ($call, @args) = split ' ', $line; my $length = pop @args; my $data = '';
  read(STDIN, $data, $length) == $length or exit if $length > 0;
  $! = 0; my $result; my $bytes = '';
  if ($call eq 'open') { $result = result(sysopen($file, $args[0], $args[1] + 0, 0644)) }
  elsif ($call eq 'select') { $files[$selected] = $file; $selected = $result = $args[0]; $file = delete $files[$selected] }
  elsif ($call eq 'stat') { $result = status(@args ? lstat $args[0] : stat $file) }
  elsif ($call eq 'chmod') { $result = result(chmod(oct $args[0], $file) || undef) }
  elsif ($call eq 'chdir') { $result = result(chdir($args[0]) || undef) }
  elsif ($call eq 'mkdir') { $result = result(mkdir($args[0], 0755) || undef) }
  elsif ($call eq 'rmdir') { $result = result(rmdir($args[0]) || undef) }
  elsif ($call eq 'unlink') { $result = result(unlink($args[0]) || undef) }
  elsif ($call eq 'link') { $result = result(link($args[0], $args[1]) || undef) }
  elsif ($call eq 'rename') { $result = result(syscall($renameat2, -100, $args[0], -100, $args[1], $args[2] + 0)) }
  elsif ($call eq 'list') { my $directory; $result = result(opendir($directory, $args[0])); $bytes = join ' ', sort grep { !/^[.]+$/ } readdir $directory if $result eq '1' }
  elsif ($call eq 'close') { $result = result(close($file)); undef $file }
  elsif ($call eq 'size') { $result = defined($file) ? result((stat $file)[7]) : result((stat $args[0])[7]) }
  elsif ($call eq 'read') { $bytes = "\\0" x $args[1]; $result = result(syscall($pread, fileno($file), $bytes, $args[1] + 0, $args[0] + 0)); $bytes = $result =~ /^\\d/ ? substr($bytes, 0, $result) : '' }
  elsif ($call eq 'write') { $result = result(syscall($pwrite, fileno($file), $data, length $data, $args[0] + 0)) }
  elsif ($call eq 'truncate') { $result = result(truncate($file, $args[0])) }
  elsif ($call eq 'truncate-path') { $result = result(truncate($args[0], $args[1])) }
  elsif ($call eq 'allocate') { $result = result(syscall($fallocate, fileno($file), $args[0] + 0, $args[1] + 0, $args[2] + 0)) }
  elsif ($call eq 'sync') { $result = result(syscall($fsync, fileno($file))) }
  elsif ($call eq 'map') { $map = syscall($mmap, 0, $args[1] + 0, 3, 1, fileno($file), $args[0] + 0); $mapped = $args[1] + 0; $mapStart = $args[0]; $result = $map == -1 ? result(-1) : 'mapped' }
  elsif ($call eq 'unmap') { $result = result(syscall($munmap, $map, $mapped)) }
  elsif ($call eq 'map-sync') { $result = result(syscall($msync, $map, $mapped, 4)) }
  elsif ($call eq 'map-write') {
    # Data written past the end of the file, within its last page, is undefined once the file grows (see mmap(2)).
    my $room = (stat $file)[7] - $mapStart - $args[0]; $result = 'behind';
    $data = substr($data, 0, $room < 0 ? 0 : $room) if $room > -4096 && $room < length $data;
    for (my $at = 0; $at < length $data; $at += $part) {
      my $size = syswrite($in, $data, $part, $at); $result = result(syscall($read, fileno($out), $map + $args[0] + $at, $size));
      if ($result ne $size) { sysread($out, my $rest, $size - ($result =~ /^\\d/ ? $result : 0)); last }
    }
  }
  elsif ($call eq 'map-read') {
    for (my $at = 0; $at < $args[1]; $at += $part) {
      my $size = $args[1] - $at < $part ? $args[1] - $at : $part; $result = result(syscall($write, fileno($in), $map + $args[0] + $at, $size));
      last if $result !~ /^\\d/; sysread($out, $bytes, $result, $at); last if $result != $size;
    }
  }
  else { die "unknown call $call" }
  print $result, ' ', length $bytes, "\\n", $bytes;
}
`;

export class FileWorker {
  readonly #child: ChildProcessWithoutNullStreams;
  #received: Buffer = Buffer.alloc(0);
  #pending: { readonly resolve: (response: CallResult) => void; readonly reject: (error: Error) => void } | undefined;

  constructor(directory: string) {
    const numbers = systemCalls[process.arch];
    if (numbers === undefined) throw new Error(`unknown system call numbers for ${process.arch}`);
    this.#child = spawn('perl', ['-e', program, ...numbers.map(String)], { cwd: directory });
    this.#child.stdout.on('data', (part: Buffer) => this.#receive(part));
    // A worker that is killed during a call is reported by its exit.
    this.#child.stdin.on('error', () => undefined);
    this.#child.stderr.pipe(process.stderr);
    this.#child.once('exit', (code) =>
      this.#pending?.reject(new Error(`the worker exited with ${code} during a call`)),
    );
  }

  call(args: readonly (string | number)[], bytes: Uint8Array = new Uint8Array(0)): Promise<CallResult> {
    return new Promise((resolve, reject) => {
      this.#pending = { resolve, reject };
      this.#child.stdin.write(`${args.join(' ')} ${bytes.length}\n`);
      if (bytes.length > 0) this.#child.stdin.write(bytes);
    });
  }

  async stop(): Promise<void> {
    if (this.#child.exitCode !== null) return;
    const exited = new Promise((resolve) => this.#child.once('exit', resolve));
    this.#child.stdin.end();
    await exited;
  }

  #receive(part: Buffer): void {
    this.#received = Buffer.concat([this.#received, part]);
    const line = this.#received.indexOf('\n');
    if (line < 0) return;
    const [result = '', length] = this.#received.subarray(0, line).toString().split(' ');
    const end = line + 1 + Number(length);
    if (this.#received.length < end) return;
    const bytes = Buffer.from(this.#received.subarray(line + 1, end));
    this.#received = this.#received.subarray(end);
    this.#pending?.resolve({ result, bytes });
  }
}
