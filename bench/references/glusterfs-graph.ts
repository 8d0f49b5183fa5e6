// Generates GlusterFS volfiles, which describe a process as a graph of translators.

export type GlusterOptions = Readonly<Record<string, string | number>>;

export interface Translator {
  readonly name: string;
  readonly type: string;
  readonly options?: GlusterOptions;
}

/** Each translator has the previous translator as its subvolume. The subvolumes of the first are `below`. */
export function stackOf(translators: readonly Translator[], below: readonly string[] = []): string {
  return translators.map((each, at) => textOf(each, at === 0 ? below : [translators[at - 1]?.name ?? ''])).join('');
}

function textOf({ name, type, options = {} }: Translator, below: readonly string[]): string {
  const lines = [
    `type ${type}`,
    ...Object.entries(options).map(([key, value]) => `option ${key} ${value}`),
    ...(below.length === 0 ? [] : [`subvolumes ${below.join(' ')}`]),
  ];
  return `volume ${name}\n${lines.map((line) => `  ${line}\n`).join('')}end-volume\n`;
}
