// Generates GlusterFS volfiles, which describe a process as a graph of translators.

export type GlusterOptions = Readonly<Record<string, string | number>>;

export interface Translator {
  readonly name: string;
  readonly type: string;
  readonly options?: GlusterOptions;
}

/** Each translator has the previous translator as its subvolume. The subvolumes of the first are `subvolumes`. */
export function stackOf(translators: readonly Translator[], subvolumes: readonly string[] = []): string {
  return translators
    .map((each, at) => formatTranslator(each, at === 0 ? subvolumes : [translators[at - 1]?.name ?? '']))
    .join('');
}

function formatTranslator({ name, type, options = {} }: Translator, subvolumes: readonly string[]): string {
  const lines = [
    `type ${type}`,
    ...Object.entries(options).map(([key, value]) => `option ${key} ${value}`),
    ...(subvolumes.length === 0 ? [] : [`subvolumes ${subvolumes.join(' ')}`]),
  ];
  return `volume ${name}\n${lines.map((line) => `  ${line}\n`).join('')}end-volume\n`;
}
