// Port: the kernel's side of a mount. Implementation: platform/fuse-device; a test may play the kernel itself.

export interface KernelMessage {
  readonly bytes: Uint8Array;
  /** The bytes may be overwritten from now on. */
  release(): void;
}

export interface KernelDevice {
  /** Passes each request to `take`, which must not throw. Resolves once the directory is not mounted any more. */
  receive(take: (message: KernelMessage) => void): Promise<void>;
  /** One whole answer. The kernel takes it at once; what it does not want any more is dropped. */
  answer(parts: readonly Uint8Array[]): void;
  /** Something unasked. May wait for answers, so no answer may wait for it that its node is locked for. */
  notify(message: Uint8Array): Promise<void>;
  /** The process that a thread belongs to; 0 when that cannot be seen from here. */
  processOf(thread: number): number;
  /** Whether a signal ends the thread as soon as its call is answered. False when that cannot be seen from here. */
  isDying(thread: number): boolean;
}
