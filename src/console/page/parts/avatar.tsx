// A person's initial, or an icon for a group, on a colour that is derived from the name.

import type { ComponentChildren } from 'preact';
import { displayNameOf } from '../state/people.ts';
import { Icon, type IconName } from './icon.tsx';

export function Avatar({ name, icon }: { readonly name: string; readonly icon?: IconName | undefined }) {
  // Hues from 30 to 150 look muddy at this lightness.
  const hue = 150 + [...name].reduce((sum, letter) => (sum * 47 + letter.charCodeAt(0)) % 241, 0);
  const [initial] = displayNameOf(name).toUpperCase();
  return (
    <span class="avatar" style={{ '--hue': hue }} data-initial={icon ? undefined : initial} aria-hidden="true">
      {icon && <Icon name={icon} />}
    </span>
  );
}

export function PersonLabel({
  name,
  note,
  icon,
}: {
  readonly name: string;
  readonly note?: ComponentChildren;
  readonly icon?: IconName | undefined;
}) {
  return (
    <span class="named">
      <Avatar name={name} icon={icon} />
      <span>
        <bdi>{displayNameOf(name)}</bdi> {note && <small>{note}</small>}
      </span>
    </span>
  );
}
