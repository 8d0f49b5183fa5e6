// Runs seeds in rounds on one cluster and two mounts. The seeds of a round work concurrently in separate directories,
// and share the pauses, the kills and the wait for the dead mount's leases. Every seed has the same schedule, so it
// makes the same steps when it runs alone.

import { messageOf } from '../../src/base/errors.ts';
import { executable, type LiveCluster, withCluster } from '../cluster/live-cluster.ts';
import type { MountProcess } from '../mount-steps/mount-process.ts';
import { Mounts } from '../mount-steps/mounts.ts';
import { waitLoadAdjusted } from '../support/load-adjusted-clock.ts';
import { processClient } from '../support/process-client.ts';
import type { MountName } from './contents.ts';
import { Story, type StoryDeps } from './story.ts';

export interface RunOptions {
  readonly first: number;
  readonly seeds: number;
  /** The number of seeds in a round. */
  readonly lanes: number;
  /** The number of steps before each kill, and after the last. */
  readonly steps: number;
  readonly kills: number;
  /** `timed`: a mount has 5 s to write back before it is killed. `awaited`: it is killed once it has done so. */
  readonly writeBack: 'timed' | 'awaited';
  /** Whether to start further rounds. */
  readonly afterDifference: 'stop' | 'continue';
  /** The executable of the mounts and the shell. */
  readonly program?: string | undefined;
  /** The executable of the trackers and seeders. Default: `program`. */
  readonly nodes?: string | undefined;
  readonly onStep?: ((line: string) => void) | undefined;
  readonly onDifference?: (report: string) => void;
}

export interface RunResult {
  /** The number of seeds that ran. */
  readonly seeds: number;
  readonly differences: readonly string[];
  /** The number of steps of each kind. */
  readonly counts: ReadonlyMap<string, number>;
  /** What the mounts printed. */
  readonly mountLog: string;
}

const writeBackMs = 5000;
const writesPerPause = 5;

export function runOpenFiles(options: RunOptions): Promise<RunResult> {
  const program = options.nodes ?? options.program ?? executable;
  return withCluster({ trackers: 1, seeders: 2, shell: 'in-process', program }, async (cluster, stopSignal) => {
    const run = new Run(options, cluster);
    stopSignal.addEventListener('abort', () => void run.close());
    try {
      await run.playAll();
    } finally {
      await run.close();
    }
    return run.result();
  });
}

class Run {
  readonly #options: RunOptions;
  readonly #cluster: LiveCluster;
  readonly #client: ReturnType<typeof processClient>;
  readonly #mounts = new Mounts();
  readonly #started: { readonly name: MountName; readonly mount: MountProcess }[] = [];
  readonly #playing = new Set<Story>();
  readonly #stopping: Promise<void>[] = [];
  readonly #differences: string[] = [];
  readonly #counts = new Map<string, number>();
  #seeds = 0;

  constructor(options: RunOptions, cluster: LiveCluster) {
    this.#options = options;
    this.#cluster = cluster;
    this.#client = processClient(cluster.trackerUrls);
  }

  async playAll(): Promise<void> {
    const { first, seeds, lanes, afterDifference } = this.#options;
    await Promise.all([this.#mount('A'), this.#mount('B')]);
    for (let start = first; start < first + seeds; start += lanes) {
      for (let seed = start; seed < Math.min(start + lanes, first + seeds); seed += 1)
        this.#playing.add(new Story(seed, this.#storyDeps()));
      this.#seeds += this.#playing.size;
      await this.#playRound();
      if (afterDifference === 'stop' && this.#differences.length > 0) return;
    }
  }

  /** Kills the mounts first, because a process that is blocked on a mount cannot exit until then. */
  async close(): Promise<void> {
    await this.#mounts[Symbol.asyncDispose]();
    for (const story of this.#playing) this.#retire(story);
    await Promise.all([...this.#stopping, this.#client.close()]);
  }

  async result(): Promise<RunResult> {
    const logs = this.#started.map(async ({ name, mount }) => (await mount.log()).replace(/^(?=.)/gm, `${name}: `));
    const mountLog = (await Promise.all(logs)).join('');
    return { seeds: this.#seeds, differences: this.#differences, counts: this.#counts, mountLog };
  }

  async #playRound(): Promise<void> {
    const { steps, kills } = this.#options;
    await this.#each((story) => story.begin());
    for (let kill = 0; kill < kills && this.#playing.size > 0; kill += 1) {
      const doomed = kill % 2 === 0 ? 'A' : 'B';
      await this.#each((story) => story.work(steps, doomed));
      await this.#pause();
      await this.#each((story) => story.workBeforeKill(doomed));
      const { mount } = this.#started.findLast(({ name }) => name === doomed) ?? {};
      if (mount !== undefined) await this.#mounts.kill(mount);
      await this.#mount(doomed);
      await this.#each((story) => story.afterKill(doomed));
    }
    await this.#each((story) => story.work(steps, 'A'));
    await this.#each((story) => story.finish());
    for (const story of this.#playing) this.#retire(story);
  }

  async #pause(): Promise<void> {
    const isTimed = this.#options.writeBack === 'timed';
    await this.#each((story) => story.beginPause());
    for (let count = 0; isTimed && count < writesPerPause; count += 1)
      await Promise.all([waitLoadAdjusted(writeBackMs / writesPerPause), this.#each((story) => story.keepWriting())]);
    await this.#each((story) => story.endPause());
    if (!isTimed) await this.#each((story) => story.awaitWriteBack());
  }

  /** Runs one phase of all seeds. A seed ends at its first difference. */
  async #each(phase: (story: Story) => Promise<void> | void): Promise<void> {
    const play = async (story: Story): Promise<void> => {
      try {
        await phase(story);
      } catch (error) {
        const { seed, trace } = story;
        const heading = `seed ${seed}: ${messageOf(error).trim()} (step ${trace.length}: ${trace.at(-1)})`;
        const report = [heading, ...trace.map((line, index) => `  ${index + 1}. ${line}`)].join('\n');
        this.#differences.push(report);
        this.#options.onDifference?.(report);
        this.#retire(story);
      }
    };
    await Promise.all([...this.#playing].map(play));
  }

  #retire(story: Story): void {
    this.#playing.delete(story);
    this.#stopping.push(story.stop());
  }

  async #mount(name: MountName): Promise<void> {
    const { program = executable } = this.#options;
    const { trackerUrls: trackers } = this.#cluster;
    const mount = await this.#mounts.start({ trackers, directory: this.#cluster.path(name), program });
    this.#started.push({ name, mount });
  }

  #storyDeps(): StoryDeps {
    const { program = executable, onStep } = this.#options;
    return {
      mountPoints: { A: this.#cluster.path('A'), B: this.#cluster.path('B') },
      shell: (args, stdin = '') => this.#cluster.must(args, { program, stdin }),
      files: this.#client.files,
      onStep: (kind, line) => {
        this.#counts.set(kind, (this.#counts.get(kind) ?? 0) + 1);
        onStep?.(line);
      },
    };
  }
}
