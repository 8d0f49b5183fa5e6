// A child process that executes steps in a directory, so that a hung mount cannot block the test process. It is written
// in Perl, like the worker in `test/mount-files`.

import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { type TreeListing, toListing, type ListedNode } from './tree-listing.ts';
import { type Step, formatStep } from './step.ts';

export interface StepResult {
  /** `ok`, or the errno name. An error from write, fsync or close is prefixed with the call, as in `fsync-EIO`. */
  readonly result: string;
  /** The output of a read-only step. */
  readonly output: Buffer;
  /** The duration of the step's slowest system call, in whole seconds. */
  readonly longestSeconds: number;
}

/** The system call number of fsync(2), which is not built into Perl. */
const syncCalls: Readonly<Record<string, number>> = { x64: 74, arm64: 82 };

/** After this long the process is considered hung. A step makes about four calls, each with a timeout of 30 s. */
const responseMsMax = 180_000;

/** A request is one line. A response is a header line, which ends with the payload length, then the payload. */
const program = String.raw`
use strict; no warnings; use Errno; use Fcntl;
my $fsync = $ARGV[0] + 0;
binmode STDIN; binmode STDOUT; umask 022;
my ($longest, $held, $output);
sub timed(&) { my $since = time; my $done = $_[0]->(); my $took = time - $since; $longest = $took if $took > $longest; $done }
sub failed { my ($name) = grep { $!{$_} } sort keys %!; ($_[0] // '') . ($name // 'unknown') }
sub text { my ($tag, $bytes) = @_; substr("$tag\n" x (int($bytes / (1 + length $tag)) + 1), 0, $bytes) }
sub put {
  my ($file, $text) = @_;
  for (my $at = 0; $at < length $text;) { my $n = timed { syswrite($file, $text, length($text) - $at, $at) }; return failed('write-') if !defined $n; $at += $n }
  'ok';
}
sub synced { my ($file) = @_; (timed { syscall($fsync, fileno $file) }) == 0 ? 'ok' : failed('fsync-') }
sub closed { my ($file) = @_; (timed { close $file }) ? 'ok' : failed('close-') }
sub written {
  my ($flags, $path, $tag, $bytes, $closeMode) = @_;
  my $file;
  (timed { sysopen($file, $path, O_WRONLY | $flags, 0644) }) or return failed();
  my $status = put($file, text($tag, $bytes));
  $status = synced($file) if $status eq 'ok' && $closeMode ne 'closed';
  return $status if $status ne 'ok';
  if ($closeMode eq 'held') { $held = $file; return 'ok' }
  closed($file);
}
sub attributes_of { my ($mode, $links, $size) = @_[2, 3, 7]; $mode >> 12 == 4 ? sprintf('directory %o', $mode & 07777) : sprintf('file %o %d %d', $mode & 07777, $links, $size) }
sub content {
  my ($path) = @_; my ($file, $n); my $bytes = '';
  (timed { sysopen($file, $path, O_RDONLY) }) or return (failed());
  do { $n = timed { sysread($file, $bytes, 1048576, length $bytes) }; return (failed()) if !defined $n } while $n > 0;
  ('ok', $bytes);
}
sub names {
  my ($path) = @_; my $directory;
  (timed { opendir($directory, $path) }) or return (failed());
  $! = 0; my @names; timed { @names = readdir $directory }; return (failed()) if $! != 0;
  ('ok', sort grep { !/^\.\.?$/ } @names);
}
# On an error, the output is replaced by the failed call and its path.
sub lost { my ($status, $call, $path) = @_; $output = "$call $path"; $status }
sub tree {
  my ($parent) = @_;
  my ($status, @names) = names($parent eq '' ? '.' : $parent);
  return lost($status, 'list', $parent) if $status ne 'ok';
  for my $path (map { $parent eq '' ? $_ : "$parent/$_" } @names) {
    my @stat; timed { @stat = lstat $path }; return lost(failed(), 'stat', $path) if !@stat;
    my $bytes = ''; my $isFile = $stat[2] >> 12 != 4;
    ($status, $bytes) = content($path) if $isFile;
    return lost($status, 'read', $path) if $status ne 'ok';
    $output .= join("\t", $path, $stat[1], attributes_of(@stat), length $bytes) . "\n$bytes";
    $status = tree($path) if !$isFile;
    return $status if $status ne 'ok';
  }
  'ok';
}
my %steps = (
  create => sub { written(O_CREAT | O_EXCL, @_) },
  write => sub { written(O_CREAT | O_TRUNC, @_) },
  append => sub { written(O_APPEND, @_) },
  hold => sub { written(O_CREAT | O_EXCL | O_APPEND, @_, 'held') },
  'append-held' => sub { put($held, text(@_[1, 2])) },
  'close-held' => sub { my $file = $held; undef $held; closed($file) },
  truncate => sub { my ($path, $bytes) = @_; (timed { truncate($path, $bytes) }) ? 'ok' : failed() },
  chmod => sub { my ($path, $mode) = @_; (timed { chmod oct $mode, $path }) ? 'ok' : failed() },
  mkdir => sub { my ($path) = @_; (timed { mkdir $path, 0755 }) ? 'ok' : failed() },
  rmdir => sub { my ($path) = @_; (timed { rmdir $path }) ? 'ok' : failed() },
  remove => sub { my ($path) = @_; (timed { unlink $path }) ? 'ok' : failed() },
  rename => sub { my ($from, $to) = @_; (timed { rename $from, $to }) ? 'ok' : failed() },
  link => sub { my ($from, $to) = @_; (timed { link $from, $to }) ? 'ok' : failed() },
  sync => sub { my ($path) = @_; my $file; (timed { sysopen($file, $path, O_RDONLY) }) ? synced($file) : failed() },
  read => sub { (my $status, $output) = content(@_); $status },
  list => sub { my ($status, @names) = names(@_); $output = join("\n", @names); $status },
  stat => sub { my ($path) = @_; my @stat; timed { @stat = lstat $path }; return failed() if !@stat; $output = attributes_of(@stat); 'ok' },
  tree => sub { tree('') },
);
while (defined(my $line = <STDIN>)) {
  my ($kind, @words) = split ' ', $line;
  ($longest, $output, $!) = (0, '', 0);
  my $status = $steps{$kind}->(@words); $output //= '';
  my $response = "$status $longest " . length($output) . "\n$output";
  for (my $at = 0; $at < length $response;) { $at += syswrite(STDOUT, $response, length($response) - $at, $at) // exit }
}
`;

interface PendingRequest {
  readonly resolve: (response: StepResult) => void;
  readonly reject: (error: Error) => void;
  readonly timer: NodeJS.Timeout;
}

export class StepProgram {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #exited: Promise<void>;
  #received: Buffer[] = [];
  #pending: PendingRequest | undefined;

  constructor(directory: string) {
    const fsync = syncCalls[process.arch];
    if (fsync === undefined) throw new Error(`unknown system call number for fsync(2) on ${process.arch}`);
    this.#child = spawn('perl', ['-e', program, String(fsync)], { cwd: directory });
    this.#child.stdout.on('data', (part: Buffer) => this.#receive(part));
    this.#child.stderr.pipe(process.stderr, { end: false });
    this.#child.stdin.on('error', () => undefined);
    this.#exited = new Promise((resolve) => {
      const end = (error: Error): void => {
        this.#pending?.reject(error);
        resolve();
      };
      this.#child.once('error', end);
      this.#child.once('exit', (code, signal) =>
        end(new Error(`the workload process exited unexpectedly (${signal ?? code})`)),
      );
    });
  }

  /** Must not be called while another step is running. */
  run(step: Step): Promise<StepResult> {
    return this.#request(formatStep(step));
  }

  /** Describes the whole tree below the working directory. Throws if it cannot be read. */
  async tree(): Promise<TreeListing> {
    const { result, output } = await this.#request('tree');
    if (result !== 'ok') throw new Error(`the tree cannot be read: ${output}: ${result}`);
    return toListing(parseNodes(output));
  }

  async stop(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#exited;
  }

  #request(line: string): Promise<StepResult> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(
        () =>
          this.#settle(({ reject: rejectPending }) =>
            rejectPending(new Error(`the workload process timed out in: ${line}`)),
          ),
        responseMsMax,
      );
      this.#pending = { resolve, reject, timer };
      this.#child.stdin.write(`${line}\n`);
    });
  }

  #receive(part: Buffer): void {
    this.#received.push(part);
    const first = this.#received[0] as Buffer;
    const line = first.indexOf('\n');
    // The header is shorter than PIPE_BUF and starts a write, so the first part contains all of it.
    const [result = '', seconds, length] = first.subarray(0, line).toString().split(' ');
    const end = line + 1 + Number(length);
    if (this.#received.reduce((sum, each) => sum + each.length, 0) < end) return;
    const output = Buffer.concat(this.#received).subarray(line + 1, end);
    this.#received = [];
    this.#settle(({ resolve }) => resolve({ result, output, longestSeconds: Number(seconds) }));
  }

  #settle(complete: (pending: PendingRequest) => void): void {
    const pending = this.#pending;
    this.#pending = undefined;
    if (pending === undefined) return;
    clearTimeout(pending.timer);
    complete(pending);
  }
}

function parseNodes(output: Buffer): readonly ListedNode[] {
  const nodes: ListedNode[] = [];
  for (let at = 0; at < output.length; ) {
    const line = output.indexOf('\n', at);
    const [path = '', ino = '', attributes = '', length] = output.subarray(at, line).toString().split('\t');
    at = line + 1 + Number(length);
    const bytes = output.subarray(line + 1, at);
    nodes.push(attributes.startsWith('directory') ? { path, attributes } : { path, attributes, file: { ino, bytes } });
  }
  return nodes;
}
