// A card for each machine. Selecting a machine or a node simulates its loss.

import { useState } from 'preact/hooks';
import { Icon } from '../parts/icon.tsx';
import { Loading, Page } from '../parts/page.tsx';
import { href } from '../state/router.ts';
import { MachineCard } from './machine-card.tsx';
import { useMachines } from './machine-list.ts';
import { WhatIf } from './what-if.tsx';

export function Machines() {
  const machines = useMachines();
  const [lost, setLost] = useState<readonly string[]>([]);
  const checkbox = (label: string, names: readonly string[]) => {
    const isLost = names.every((name) => lost.includes(name));
    const toggle = () => setLost([...lost.filter((name) => !names.includes(name)), ...(isLost ? [] : names)]);
    return <input type="checkbox" aria-label={label} checked={isLost} onChange={toggle} />;
  };
  return (
    <Page
      title="Machines"
      actions={
        <a class="button primary" href={href('cluster', '/add')}>
          <Icon name="plus" />
          Add a machine
        </a>
      }
    >
      <div class="callout what-if" role="status">
        <Icon name="shield" />
        {lost.length > 0 ? (
          <WhatIf lose={lost} />
        ) : (
          <p>Select a machine or a disk to see what would happen if it failed. This is only a simulation.</p>
        )}
      </div>
      {machines.length === 0 && <Loading />}
      <div class="cards">
        {machines.map((machine) => (
          <MachineCard key={machine.name} machine={machine} checkbox={checkbox} />
        ))}
      </div>
    </Page>
  );
}
