// One modal dialog at a time, using the native element, which traps the focus and restores it.

import { type Signal, signal, useSignal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { type ApiError, toApiError } from '../state/api.ts';
import { localChangeCount } from '../state/notice.ts';
import { Button, ErrorMessage } from './page.tsx';
import { readField } from './typed-text.ts';

interface DialogState {
  readonly title: string;
  readonly content: ComponentChildren;
  readonly onClosed: () => void;
}

const activeDialog = signal<DialogState | undefined>(undefined);
const prompt = signal<DialogState | undefined>(undefined);

/** Resolves when the dialog is closed or replaced. */
export function showDialog(title: string, content: ComponentChildren): Promise<void> {
  activeDialog.peek()?.onClosed();
  return new Promise((onClosed) => {
    activeDialog.value = { title, content, onClosed };
  });
}

/** A question from background work. It waits behind the user's dialogs, which cannot replace or close it. */
export function showPrompt(title: string, content: ComponentChildren): Promise<void> {
  return new Promise((onClosed) => {
    prompt.value = { title, content, onClosed };
  });
}

export const closeDialog = (): void => close(activeDialog);
export const closePrompt = (): void => close(prompt);

function close(slot: Signal<DialogState | undefined>): void {
  const open = slot.peek();
  if (open === undefined) return;
  document.querySelector('dialog')?.close();
  open.onClosed();
  slot.value = undefined;
}

export function Dialogs() {
  const element = useRef<HTMLDialogElement>(null);
  const slot = activeDialog.value === undefined ? prompt : activeDialog;
  const current = slot.value;
  useLayoutEffect(() => {
    if (current === undefined) return;
    element.current?.close();
    element.current?.showModal();
  }, [current]);
  // With one element for both, the Escape key that closes a dialog would also close the prompt behind it.
  const key = slot === prompt ? 'prompt' : 'dialog';
  return current === undefined ? null : (
    <dialog key={key} ref={element} aria-labelledby="dialog-title" onCancel={() => close(slot)}>
      <h2 id="dialog-title">
        <bdi>{current.title}</bdi>
      </h2>
      <div key={current.title}>{current.content}</div>
    </dialog>
  );
}

/** A failure is shown in the form, and the input is kept. */
export function Form({
  submitLabel,
  onSubmit,
  children,
  isInline,
  buttons,
}: {
  /** Further buttons beside the submit button. */
  readonly buttons?: ComponentChildren;
  readonly submitLabel: string;
  readonly onSubmit: (field: (name: string) => string) => Promise<unknown>;
  readonly children?: ComponentChildren;
  readonly isInline?: boolean;
}) {
  const [failure, isBusy] = [useSignal<ApiError | undefined>(undefined), useSignal(false)];
  const submit = async (form: HTMLFormElement): Promise<void> => {
    if (isBusy.value) return;
    const fields = new FormData(form);
    isBusy.value = true;
    const send = async (): Promise<unknown> => onSubmit((name) => readField(form, fields, name));
    failure.value = await send().then(() => undefined, toApiError);
    isBusy.value = false;
    localChangeCount.value += 1;
  };
  return (
    <form
      aria-busy={isBusy.value}
      onSubmit={(event) => {
        event.preventDefault();
        void submit(event.currentTarget);
      }}
    >
      {children}
      <ErrorMessage failure={failure.value} />
      <div class="buttons">
        <button type="submit" class="primary">
          {submitLabel}
        </button>
        {buttons}
        {!isInline && <Button onClick={closeDialog}>Cancel</Button>}
      </div>
    </form>
  );
}

/** For actions that cannot be undone. */
export function showConfirmation({
  title,
  text,
  label,
  run,
}: {
  readonly title: string;
  readonly text: string;
  readonly label: string;
  readonly run: () => Promise<unknown>;
}): Promise<void> {
  return showDialog(
    title,
    <Form submitLabel={label} onSubmit={() => run().then(closeDialog)}>
      <p>{text}</p>
    </Form>,
  );
}

export function CloseButton() {
  return (
    <div class="buttons">
      <Button onClick={closeDialog}>Close</Button>
    </div>
  );
}
