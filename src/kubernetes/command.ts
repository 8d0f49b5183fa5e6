// What the commands of this bundle have in common.

export interface CommandContext {
  readonly version: string;
  /** Aborts at SIGTERM or SIGINT. */
  readonly signal: AbortSignal;
  readonly log: (text: string) => void;
}

export interface Command<Option extends string = string> {
  readonly about: string;
  /** An option without a default is required. */
  readonly options: Readonly<
    Record<Option, { readonly value: string; readonly about: string; readonly default?: string }>
  >;
  run(options: Readonly<Record<Option, string>>, context: CommandContext): Promise<void>;
}
