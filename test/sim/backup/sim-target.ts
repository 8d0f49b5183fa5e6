// A backup target in the simulated world. Any call can fail, before or after it takes effect, or kill its caller.

import type { BackupTarget } from '../../../src/backup/target.ts';

export type TargetObjects = ReadonlyMap<string, Uint8Array>;

export class SimTarget {
  readonly objects = new Map<string, Uint8Array>();
  /** The contents after each change that could make a point unrestorable. */
  readonly states: TargetObjects[] = [];
  deletedPacks = 0;

  /** `step` runs before and after each call takes effect. */
  open(step: () => Promise<void>): BackupTarget {
    const reads = readOnlyTarget(this.objects);
    const call = async <Result>(effect: () => Result): Promise<Awaited<Result>> => {
      await step();
      const result = await effect();
      await step();
      return result;
    };
    return {
      url: reads.url,
      get: (...args) => call(() => reads.get(...args)),
      list: (...args) => call(() => reads.list(...args)),
      put: (name, parts) =>
        call(() => {
          this.objects.set(name, Buffer.concat(parts));
          if (name.startsWith('points/')) this.states.push(new Map(this.objects));
        }),
      delete: (name) =>
        call(() => {
          if (!this.objects.delete(name)) return;
          this.deletedPacks += Number(name.startsWith('packs/'));
          this.states.push(new Map(this.objects));
        }),
    };
  }
}

export function readOnlyTarget(objects: TargetObjects): BackupTarget {
  const refuse = () => Promise.reject(new Error('a restore must not write'));
  return {
    url: '/simulated',
    get: async (name, range) => objects.get(name)?.subarray(range?.start, range?.end),
    list: async (area) =>
      new Map([...objects].flatMap(([name, { length }]) => (name.startsWith(`${area}/`) ? [[name, length]] : []))),
    put: refuse,
    delete: refuse,
  };
}
