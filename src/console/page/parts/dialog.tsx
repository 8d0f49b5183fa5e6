// One modal dialog at a time, using the native element, which traps the focus and restores it.

import { type Signal, signal, useSignal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { type Failure, toFailure } from '../state/api.ts';
import { ownChanges } from '../state/notice.ts';
import { Button, Trouble } from './page.tsx';

interface Shown {
  readonly title: string;
  readonly content: ComponentChildren;
  readonly closed: () => void;
}

const shown = signal<Shown | undefined>(undefined);
const prompt = signal<Shown | undefined>(undefined);

/** Resolves when the dialog is closed or replaced. */
export function showDialog(title: string, content: ComponentChildren): Promise<void> {
  shown.peek()?.closed();
  return new Promise((closed) => {
    shown.value = { title, content, closed };
  });
}

/** A question from background work. It waits behind the user's dialogs, which cannot replace or close it. */
export function showPrompt(title: string, content: ComponentChildren): Promise<void> {
  return new Promise((closed) => {
    prompt.value = { title, content, closed };
  });
}

export const closeDialog = (): void => close(shown);
export const closePrompt = (): void => close(prompt);

function close(slot: Signal<Shown | undefined>): void {
  const open = slot.peek();
  if (open === undefined) return;
  document.querySelector('dialog')?.close();
  open.closed();
  slot.value = undefined;
}

export function Dialogs() {
  const element = useRef<HTMLDialogElement>(null);
  const slot = shown.value === undefined ? prompt : shown;
  const now = slot.value;
  useLayoutEffect(() => {
    if (now === undefined) return;
    element.current?.close();
    element.current?.showModal();
  }, [now]);
  // With one element for both, the Escape key that closes a dialog would also close the prompt behind it.
  const key = slot === prompt ? 'prompt' : 'dialog';
  return now === undefined ? null : (
    <dialog key={key} ref={element} aria-labelledby="dialog-title" onCancel={() => close(slot)}>
      <h2 id="dialog-title">
        <bdi>{now.title}</bdi>
      </h2>
      <div key={now.title}>{now.content}</div>
    </dialog>
  );
}

/** A failure is shown in the form, and the input is kept. */
export function Form({
  verb,
  does,
  children,
  isInPage,
}: {
  readonly verb: string;
  readonly does: (field: (name: string) => string) => Promise<unknown>;
  readonly children?: ComponentChildren;
  readonly isInPage?: boolean;
}) {
  const [failure, isBusy] = [useSignal<Failure | undefined>(undefined), useSignal(false)];
  const submit = async (form: HTMLFormElement): Promise<void> => {
    if (isBusy.value) return;
    const fields = new FormData(form);
    isBusy.value = true;
    failure.value = await does((name) => String(fields.get(name) ?? '')).then(() => undefined, toFailure);
    isBusy.value = false;
    ownChanges.value += 1;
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
      <Trouble failure={failure.value} />
      <div class="buttons">
        <button type="submit" class="primary">
          {verb}
        </button>
        {!isInPage && <Button does={closeDialog}>Cancel</Button>}
      </div>
    </form>
  );
}

export function Field({
  label,
  name,
  value,
  isOptional,
}: {
  readonly label: string;
  readonly name: string;
  readonly value?: string;
  readonly isOptional?: boolean;
}) {
  return (
    <label class="field">
      {label}
      <input
        name={name}
        defaultValue={value ?? ''}
        required={!isOptional}
        autocomplete="off"
        autocapitalize="none"
        spellcheck={false}
        onFocus={({ currentTarget }) => currentTarget.select()}
      />
    </label>
  );
}

/** `options` are pairs of value and label. The first is selected. */
export function Choice({
  label,
  name,
  options,
}: {
  readonly label: string;
  readonly name: string;
  readonly options: readonly (readonly [string | number, string])[];
}) {
  return (
    <label class="field">
      {label}
      <select name={name}>
        {options.map(([value, text]) => (
          <option key={value} value={value}>
            {text}
          </option>
        ))}
      </select>
    </label>
  );
}

export function Close() {
  return (
    <div class="buttons">
      <Button does={closeDialog}>Close</Button>
    </div>
  );
}
