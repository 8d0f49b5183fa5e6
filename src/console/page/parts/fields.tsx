// The labelled controls of forms. They keep their own state, and `Form` reads them by name.

import type { ComponentChildren } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { decodeText } from '../files/decode-text.ts';
import { ApiError, toApiError } from '../state/api.ts';
import { Button, ErrorMessage } from './page.tsx';

export type FieldReader = (name: string) => string;

interface FieldProps {
  readonly label: string;
  readonly name: string;
  readonly value?: string | number | undefined;
  readonly isOptional?: boolean;
  /** A number is typed as text: browsers drop what they do not expect, so that `1,5` would become 15, and `2 TB` 2. */
  readonly type?: 'password' | 'number' | 'date';
  readonly placeholder?: string;
  readonly autocomplete?: string;
}

export function Field({ label, name, value = '', isOptional, type, placeholder, autocomplete }: FieldProps) {
  return (
    <label class="field">
      {label}
      <input
        name={name}
        defaultValue={String(value)}
        required={!isOptional}
        placeholder={placeholder}
        autocomplete={autocomplete ?? (type === 'password' ? 'new-password' : 'off')}
        autocapitalize="none"
        spellcheck={false}
        onFocus={({ currentTarget }) => currentTarget.select()}
        {...((type === 'number' ? { inputmode: 'decimal' } : { type }) as object)}
      />
    </label>
  );
}

/** `options` are pairs of value and label. By default the first is selected. */
export function Select({
  label,
  name,
  options,
  value,
  onChange,
}: Pick<FieldProps, 'label' | 'name' | 'value'> & {
  readonly options: readonly (readonly [string | number, string])[];
  readonly onChange?: (value: string) => void;
}) {
  // A browser selects an option that becomes the default, so a reloaded `value` would override the user's selection.
  const [selected, setSelected] = useState<string | undefined>(undefined);
  const select = (next: string): void => {
    setSelected(next);
    onChange?.(next);
  };
  return (
    <label class="field">
      {label}
      <select name={name} required onChange={({ currentTarget }) => select(currentTarget.value)}>
        {options.map(([each, text]) => (
          <option key={each} value={each} {...{ defaultSelected: String(each) === (selected ?? String(value)) }}>
            {text}
          </option>
        ))}
      </select>
    </label>
  );
}

/** `Form` joins the values of checked boxes that have one name. */
export function Checkbox({
  label,
  name,
  value = 'on',
  isChecked,
}: Pick<FieldProps, 'label' | 'name' | 'value'> & { readonly isChecked: boolean | undefined }) {
  return (
    <label class="choice">
      <input type="checkbox" name={name} value={value} defaultChecked={isChecked === true} />
      {label}
    </label>
  );
}

/** A button that reads the beginning of a text file. */
export function FileButton({
  children,
  onText,
}: {
  readonly children: ComponentChildren;
  readonly onText: (text: string) => Promise<unknown>;
}) {
  const input = useRef<HTMLInputElement>(null);
  const [failure, setFailure] = useState<ApiError | undefined>(undefined);
  const read = async (picker: HTMLInputElement): Promise<void> => {
    const bytes = await picker.files?.[0]?.slice(0, 4000).arrayBuffer();
    picker.value = '';
    if (bytes !== undefined)
      setFailure(await onText(decodeText(new Uint8Array(bytes))).then(() => undefined, toApiError));
  };
  return (
    <>
      <Button onClick={() => input.current?.click()}>{children}</Button>
      <input ref={input} type="file" hidden onChange={({ currentTarget }) => void read(currentTarget)} />
      <ErrorMessage failure={failure} />
    </>
  );
}

/** For `Form` to show. */
export function invalidInput(message: string): ApiError {
  return new ApiError({ code: 'bad-request', status: 400, message });
}
