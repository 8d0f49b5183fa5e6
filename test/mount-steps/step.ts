// The file operations that make up a workload. Paths are relative to its working directory, `.`.

/** File content: the line `tag`, repeated and truncated to `bytes`. The tag identifies the step that wrote it. */
export interface Text {
  readonly tag: string;
  readonly bytes: number;
}

interface WriteArguments {
  readonly path: string;
  readonly text: Text;
}

export type Step =
  /**
   * `create` opens with O_CREAT | O_EXCL, `write` with O_CREAT | O_TRUNC, and `append` with O_APPEND. `synced` calls
   * fsync(2) before closing.
   */
  | (WriteArguments & { readonly kind: 'create' | 'write' | 'append'; readonly closeMode: 'closed' | 'synced' })
  /** `hold` creates and syncs a file and keeps it open, `append-held` appends to it, and `close-held` closes it. */
  | (WriteArguments & { readonly kind: 'hold' | 'append-held' | 'close-held' })
  | { readonly kind: 'truncate'; readonly path: string; readonly bytes: number }
  | { readonly kind: 'chmod'; readonly path: string; readonly mode: number }
  | { readonly kind: 'mkdir' | 'rmdir' | 'remove' | 'sync'; readonly path: string }
  | { readonly kind: 'rename' | 'link'; readonly from: string; readonly to: string }
  | { readonly kind: 'read' | 'list' | 'stat'; readonly path: string };

/** Whether the step makes all earlier changes durable when it succeeds. */
export function isSync(step: Step): boolean {
  return step.kind === 'sync' || step.kind === 'hold' || ('closeMode' in step && step.closeMode === 'synced');
}

export function isReadOnly({ kind }: Step): boolean {
  return kind === 'read' || kind === 'list' || kind === 'stat';
}

/** Formats a step, both as a request to the workload process and for traces. */
export function formatStep(step: Step): string {
  switch (step.kind) {
    case 'rename':
    case 'link':
      return `${step.kind} ${step.from} ${step.to}`;
    case 'truncate':
      return `truncate ${step.path} ${step.bytes}`;
    case 'chmod':
      return `chmod ${step.path} ${step.mode.toString(8)}`;
    case 'create':
    case 'write':
    case 'append':
      return `${step.kind} ${step.path} ${step.text.tag} ${step.text.bytes} ${step.closeMode}`;
    case 'hold':
    case 'append-held':
    case 'close-held':
      return `${step.kind} ${step.path} ${step.text.tag} ${step.text.bytes}`;
    default:
      return `${step.kind} ${step.path}`;
  }
}

export function bytesOf({ tag, bytes }: Text): Buffer {
  return Buffer.alloc(bytes, `${tag}\n`);
}
