// What a command takes, read from its class without running it: options as data, for TAB, variables and profiles.
// clipanion keeps each option as a field that describes itself to a builder; this file is such a builder.

import type { ShellCommandClass } from './base-command.ts';
import type { CommandOption } from '../core/option-defaults.ts';

export interface CommandShape {
  readonly options: readonly CommandOption[];
  /** `verbatim`: the command reads all of its words itself (`echo`, `find`), and nothing may be put between them. */
  readonly words: 'parsed' | 'verbatim';
  readonly operands: readonly Operands[];
  /** What the first operand is one of, from its name in the usage: `ls|add|remove …`. */
  readonly verbs: readonly string[];
}

export interface Operands {
  readonly name: string;
  readonly need: 'required' | 'optional';
  readonly count: 'one' | 'many';
}

interface Recorder {
  addOption(option: { readonly names: readonly string[]; readonly arity?: number; readonly description?: string }): void;
  addPositional(operand: { readonly name?: string; readonly required?: boolean }): void;
  addRest(operand: { readonly name?: string; readonly required?: number }): void;
  addProxy(operand?: { readonly name?: string }): void;
}

interface Described {
  definition(recorder: Recorder, key: string): void;
}

const known = new Map<ShellCommandClass, CommandShape>();

export function shapeOf(commandClass: ShellCommandClass): CommandShape {
  const before = known.get(commandClass);
  if (before !== undefined) return before;
  const options: CommandOption[] = [];
  let words: CommandShape['words'] = 'parsed';
  let verbs: readonly string[] | undefined;
  const operands: Operands[] = [];
  const addOperand = (operand: Operands): void => {
    operands.push(operand);
    const { name } = operand;
    const first = (name.split(' ')[0] ?? '').replace(/[[\]]/g, '');
    verbs ??= first.includes('|') ? first.split('|') : [];
  };
  const recorder: Recorder = {
    addOption: ({ names, arity = 0, description = '' }) => void options.push({ names, takes: arity === 0 ? 'nothing' : 'value', about: description }),
    addPositional: ({ name = 'word', required = true }) => addOperand({ name, need: required ? 'required' : 'optional', count: 'one' }),
    addRest: ({ name = 'word', required = 0 }) => addOperand({ name, need: required > 0 ? 'required' : 'optional', count: 'many' }),
    addProxy: ({ name = 'word' } = {}) => {
      words = 'verbatim';
      addOperand({ name, need: 'required', count: 'one' });
    },
  };
  for (const [key, field] of Object.entries(new commandClass())) if (isDescribed(field)) field.definition(recorder, key);
  const shape: CommandShape = { options, words, operands, verbs: verbs ?? [] };
  known.set(commandClass, shape);
  return shape;
}

/** Option names of a command, for TAB. */
export function optionNames(commandClass: ShellCommandClass): string[] {
  return [...new Set([...shapeOf(commandClass).options.flatMap((option) => option.names), '--help'])].sort();
}

function isDescribed(field: unknown): field is Described {
  return typeof field === 'object' && field !== null && 'definition' in field && typeof field.definition === 'function';
}
