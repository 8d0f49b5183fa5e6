// A background workload for rolling restarts. It creates, renames and removes files, and records every acknowledged
// change.

export type Offshore = (args: readonly string[], stdin?: string) => Promise<string>;

/** Retrying is safe, because a command that gets no response has been applied either completely or not at all. */
const triesMax = 5;

export class BackgroundWorkload {
  readonly #name: string;
  readonly #offshore: Offshore;
  readonly #triesMax: number;
  readonly #files = new Map<string, string>();
  #state: 'running' | 'stopped' = 'running';
  #rounds = 0;
  #retries = 0;
  #done: Promise<void> = Promise.resolve();

  constructor(name: string, offshore: Offshore, { tries = triesMax } = {}) {
    this.#triesMax = tries;
    this.#name = name;
    this.#offshore = offshore;
  }

  start(): void {
    this.#done = this.#work();
    // `stop` rethrows the error.
    this.#done.catch(() => undefined);
  }

  async stop(): Promise<void> {
    this.#state = 'stopped';
    await this.#done;
  }

  /** Verifies all acknowledged changes, using the given release of the client. */
  async check(offshore: Offshore): Promise<string> {
    const listed = (await offshore(['ls', `/work-${this.#name}`]))
      .split('\n')
      .filter((name) => name !== '')
      .sort();
    const expected = [...this.#files.keys()].sort();
    if (listed.join() !== expected.join()) {
      throw new Error(`workload ${this.#name}: found ${listed.join()}, expected ${expected.join()}`);
    }
    const texts = await offshore(['cat', ...expected.map((name) => `/work-${this.#name}/${name}`)]);
    if (texts !== expected.map((name) => this.#files.get(name)).join('')) {
      throw new Error(`workload ${this.#name}: a file has the wrong content`);
    }
    return `${this.#rounds} rounds, ${this.#retries} commands retried`;
  }

  async #work(): Promise<void> {
    const directory = `/work-${this.#name}`;
    await this.#must(['mkdir', '-p', directory]);
    for (let round = 0; this.#state === 'running'; round += 1) {
      const text = `${this.#name} ${round} `.repeat(round % 2 === 0 ? 10 : 1000);
      await this.#must(['put', '-', `${directory}/new`], text);
      await this.#must(['mv', '-T', `${directory}/new`, `${directory}/${round}`], '', 'ignore-missing');
      this.#files.set(String(round), text);
      const old = String(round - 5);
      if (this.#files.has(old)) await this.#must(['rm', `${directory}/${old}`], '', 'ignore-missing');
      this.#files.delete(old);
      this.#rounds += 1;
    }
  }

  /** With `ignore-missing`, a retry accepts a missing source, because an attempt whose response was lost removed it. */
  async #must(args: readonly string[], stdin = '', retryMode: 'strict' | 'ignore-missing' = 'strict'): Promise<void> {
    for (let tries = 1; ; tries += 1) {
      try {
        await this.#offshore(args, stdin);
        return;
      } catch (error) {
        if (tries > 1 && retryMode === 'ignore-missing' && String(error).includes('No such file')) return;
        if (tries >= this.#triesMax) throw error;
        this.#retries += 1;
      }
    }
  }
}
