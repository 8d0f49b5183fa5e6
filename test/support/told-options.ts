// What a long proof is told on its command line (`npm run prove -- NAME --option value`): a table of options gives their values, the help, and a refusal of
// everything else. Ends the process with 0 after `--help`, with 2 after wrong use.

import { parseArgs } from 'node:util';
import { defaultClass, formatStorageClass, parseStorageClass, type StorageClass } from '../../src/model/storage-class.ts';

/** One option: what it is for, and its value from what was typed. `read` answers undefined when that makes no sense. */
export interface ToldOption<Value> {
  readonly about: string;
  /** What a value is called in the help; without it the option takes none. */
  readonly takes?: string;
  readonly usual: Value;
  read(text: string): Value | undefined;
}

type Told<Options> = { readonly [Name in keyof Options]: Options[Name] extends ToldOption<infer Value> ? Value : never };

export interface ToldProgram<Name extends string> {
  /** Its npm script. */
  readonly name: string;
  readonly about: string;
  /** What may be named besides options: some of these; all of them when none is. */
  readonly names?: readonly Name[];
}

/** A whole number of a range. */
export function whole<const Usual extends number | undefined>(usual: Usual, about: string, from = 1, to = Number.MAX_SAFE_INTEGER): ToldOption<number | Usual> {
  const range = to < Number.MAX_SAFE_INTEGER ? `, ${from} to ${to}` : from > 1 ? `, at least ${from}` : '';
  return { usual, about: `${about}${range}`, takes: 'N', read: (typed) => (/^\d+$/.test(typed) && Number(typed) >= from && Number(typed) <= to ? Number(typed) : undefined) };
}

/** Any number above 0. */
export function amount<const Usual extends number | undefined>(usual: Usual, about: string): ToldOption<number | Usual> {
  return { usual, about, takes: 'N', read: (typed) => (Number(typed) > 0 ? Number(typed) : undefined) };
}

export function storage(about: string): ToldOption<StorageClass> {
  return { usual: defaultClass, about: `${about}, such as ${formatStorageClass(defaultClass)} (the default) or ec=4+2`, takes: 'CLASS', read: parseStorageClass };
}

export function text<const Usual extends string | undefined>(usual: Usual, about: string): ToldOption<string | Usual> {
  return { usual, about, takes: 'TEXT', read: (typed) => typed };
}

/** Some of a few, with commas between; all of them when none is named. */
export function some<const Choice extends string>(choices: readonly Choice[], about: string): ToldOption<readonly Choice[]> {
  return { usual: choices, about: `${about}: ${choices.join(', ')}`, takes: 'NAME,…', read: (typed) => {
    const chosen = choices.filter((choice) => typed.split(',').includes(choice));
    return chosen.length === typed.split(',').length ? chosen : undefined;
  } };
}

export function flag(about: string): ToldOption<boolean> {
  return { usual: false, about, read: () => true };
}

export function toldOptions<const Options extends Readonly<Record<string, ToldOption<unknown>>>, const Name extends string = never>(
  program: ToldProgram<Name>, options: Options, argv: readonly string[] = process.argv.slice(2),
): Told<Options> & { readonly names: readonly Name[] } {
  const refuse = (problem: string): never => wrongUse(program.name, problem);
  const { values, positionals } = typed(argv, options, refuse);
  if (values['help'] === true) {
    process.stdout.write(helpOf(program, options));
    process.exit(0);
  }
  const told = Object.entries(options).map(([name, option]) => {
    const given = values[name];
    const value = given === undefined ? option.usual : option.read(String(given));
    return [name, given !== undefined && value === undefined ? refuse(`--${name} does not take "${given}": ${option.about}`) : value] as const;
  });
  const { names = [] } = program;
  const unknown = positionals.find((word) => !(names as readonly string[]).includes(word));
  if (unknown !== undefined) refuse(names.length === 0 ? `unexpected argument "${unknown}"` : `unknown name "${unknown}"`);
  return { ...(Object.fromEntries(told) as Told<Options>), names: positionals.length === 0 ? names : names.filter((name) => positionals.includes(name)) };
}

/** Also for what a table cannot say: options that do not fit together. */
export function wrongUse(name: string, problem: string): never {
  process.stderr.write(`${name}: ${problem}\nSee npm run prove -- ${name} --help\n`);
  process.exit(2);
}

function typed(argv: readonly string[], options: Readonly<Record<string, ToldOption<unknown>>>, refuse: (problem: string) => never): {
  readonly values: Readonly<Record<string, string | boolean | undefined>>;
  readonly positionals: readonly string[];
} {
  const types = Object.fromEntries(Object.entries(options).map(([name, { takes }]) => [name, { type: takes === undefined ? 'boolean' : 'string' } as const]));
  try {
    const { values, positionals } = parseArgs({ args: [...argv], allowPositionals: true, options: { ...types, help: { type: 'boolean', short: 'h' } } });
    return { values: values as Record<string, string | boolean | undefined>, positionals };
  } catch (error) {
    return refuse(error instanceof Error ? error.message : String(error));
  }
}

function helpOf({ name, about, names = [] }: ToldProgram<string>, options: Readonly<Record<string, ToldOption<unknown>>>): string {
  const rows = Object.entries(options).map(([option, { takes, usual, about: what }]) => [
    `  --${option}${takes === undefined ? '' : ` ${takes}`}`, `${what}${typeof usual === 'string' || typeof usual === 'number' ? ` (default: ${usual})` : ''}`,
  ] as const);
  const width = Math.max(...rows.map(([left]) => left.length)) + 2;
  return [
    `usage: npm run prove -- ${name} ${names.length === 0 ? '' : '[NAME…] '}[options]`, '', about, '', ...rows.map(([left, right]) => `${left.padEnd(width)}${right}`),
    ...(names.length === 0 ? [] : ['', `NAME is one of ${names.join(', ')} (default: all).`]), '',
  ].join('\n');
}
