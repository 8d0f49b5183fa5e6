// Every list that a partition ever had, as trackers wrote them down. One tracker may be behind another, and one that applies in larger steps
// passes over lists that others show.

import { mustExist } from '../../../src/base/assert.ts';
import type { LogIndex } from '../../../src/base/ids.ts';
import { partitionOf } from '../../../src/model/chunk.ts';
import type { PartitionLists } from '../../../src/model/layout.ts';
import type { ClassCode } from '../../../src/model/storage-class.ts';
import type { ClassChunk } from '../../../src/storage/meta/core/records/records-content.ts';
import type { PartitionName } from '../../../src/storage/meta/core/records/records-data.ts';

/** `index`: the first at which somebody had it. */
export interface KnownLists {
  readonly index: LogIndex;
  readonly lists: PartitionLists;
}

export class ListBook {
  /** How many partitions a class has, and from which index on: a split gives their numbers another meaning. */
  readonly #classes = new Map<ClassCode, Map<number, LogIndex>>();
  /** By class, number of partitions, and partition; oldest first. */
  readonly #lists = new Map<string, readonly KnownLists[]>();

  takeClass(index: LogIndex, classCode: ClassCode, partitions: number): void {
    const counts = this.#classes.get(classCode) ?? new Map<number, LogIndex>();
    this.#classes.set(classCode, counts);
    counts.set(partitions, Math.min(index, counts.get(partitions) ?? index) as LogIndex);
  }

  takeLists(index: LogIndex, { classCode, partition }: PartitionName, lists: PartitionLists): void {
    const name = `${classCode}/${this.#partitionsOf(classCode, index)}/${partition}`;
    const known = this.#lists.get(name) ?? [];
    if (known.some((each) => each.lists.since === lists.since && each.lists.before.length === lists.before.length)) return;
    this.#lists.set(name, [...known, { index, lists }].sort((left, right) => left.index - right.index));
  }

  /** Since the class was split last. */
  historyOf({ classCode, chunk }: ClassChunk): readonly KnownLists[] {
    const partitions = this.#partitionsOf(classCode);
    return partitions === 0 ? [] : this.#lists.get(`${classCode}/${partitions}/${partitionOf(chunk, partitions)}`) ?? [];
  }

  /** The newest lists of every partition. */
  partitions(): readonly (PartitionName & { readonly lists: PartitionLists })[] {
    return [...this.#classes.keys()].flatMap((classCode) => {
      const partitions = this.#partitionsOf(classCode);
      return Array.from({ length: partitions }, (_, partition) => {
        const newest = this.#lists.get(`${classCode}/${partitions}/${partition}`)?.at(-1);
        return { classCode, partition, lists: mustExist(newest, 'a class has all of its partitions').lists };
      });
    });
  }

  /** They only become more. */
  #partitionsOf(classCode: ClassCode, at = Infinity): number {
    return Math.max(0, ...[...this.#classes.get(classCode) ?? []].filter(([, index]) => index <= at).map(([partitions]) => partitions));
  }
}
