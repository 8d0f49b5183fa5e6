// The file operations that make up a workload. Paths are relative to its working directory, `.`.

/** File content: the line `tag`, repeated and truncated to `bytes`. The tag identifies the step that wrote it. */
export interface Text {
  readonly tag: string;
  readonly bytes: number;
}

interface Written {
  readonly path: string;
  readonly text: Text;
}

export type Step =
  /**
   * `create` opens with O_CREAT | O_EXCL, `write` with O_CREAT | O_TRUNC, and `append` with O_APPEND. `synced` calls
   * fsync(2) before closing.
   */
  | (Written & { readonly does: 'create' | 'write' | 'append'; readonly ends: 'closed' | 'synced' })
  /** `hold` creates and syncs a file and keeps it open, `write-on` appends to it, and `let-go` closes it. */
  | (Written & { readonly does: 'hold' | 'write-on' | 'let-go' })
  | { readonly does: 'truncate'; readonly path: string; readonly bytes: number }
  | { readonly does: 'chmod'; readonly path: string; readonly mode: number }
  | { readonly does: 'mkdir' | 'rmdir' | 'remove' | 'sync'; readonly path: string }
  | { readonly does: 'rename' | 'link'; readonly from: string; readonly to: string }
  | { readonly does: 'read' | 'list' | 'stat'; readonly path: string };

/** Whether the step makes all earlier changes durable when it succeeds. */
export function isSync(step: Step): boolean {
  return step.does === 'sync' || step.does === 'hold' || ('ends' in step && step.ends === 'synced');
}

export function isReadOnly({ does }: Step): boolean {
  return does === 'read' || does === 'list' || does === 'stat';
}

/** Formats a step, both as a request to the workload process and for traces. */
export function formatStep(step: Step): string {
  switch (step.does) {
    case 'rename':
    case 'link':
      return `${step.does} ${step.from} ${step.to}`;
    case 'truncate':
      return `truncate ${step.path} ${step.bytes}`;
    case 'chmod':
      return `chmod ${step.path} ${step.mode.toString(8)}`;
    case 'create':
    case 'write':
    case 'append':
      return `${step.does} ${step.path} ${step.text.tag} ${step.text.bytes} ${step.ends}`;
    case 'hold':
    case 'write-on':
    case 'let-go':
      return `${step.does} ${step.path} ${step.text.tag} ${step.text.bytes}`;
    default:
      return `${step.does} ${step.path}`;
  }
}

export function bytesOf({ tag, bytes }: Text): Buffer {
  return Buffer.alloc(bytes, `${tag}\n`);
}
