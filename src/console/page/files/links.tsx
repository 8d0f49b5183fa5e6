// `/links`: lists and revokes active links.

import { closeDialog, Form, showDialog } from '../parts/dialog.tsx';
import { Button, Page, Table } from '../parts/page.tsx';
import { Time } from '../parts/time.tsx';
import { call, type Item } from '../state/api.ts';
import { notice } from '../state/notice.ts';
import { href, nameOf } from '../state/place.ts';
import { me } from '../state/session.ts';
import { useAnswer } from '../state/use-answer.ts';

const uses = { read: 'see and download', write: 'send this file', add: 'send files' };

export function Links() {
  const isClosed = me.value?.key !== undefined;
  const links = useAnswer('links', isClosed ? {} : undefined);
  const mayEndAll = me.value?.rank === 'root' && (!isClosed || links.items.length > 1);
  return (
    <Page
      title="Links"
      about="A link lets people without a login see a file or folder, or send you files."
      actions={mayEndAll && <Button does={() => askEnd(undefined)}>End all links</Button>}
    >
      {isClosed ? (
        <Table
          of={links}
          rows={links.items}
          empty="No links yet. Choose a file or folder, and press Share."
          columns={[
            {
              head: 'Link to',
              kind: 'main',
              cell: ({ path }) => (
                <a href={href('browse', path)}>
                  <bdi>{nameOf(path)}</bdi>
                </a>
              ),
            },
            { head: 'People can', cell: ({ kind }) => uses[kind] },
            { head: 'Made by', cell: ({ user }) => user },
            { head: 'Last used', cell: ({ usedMs }) => <Time ms={usedMs} /> },
            { head: 'Ends', cell: ({ endsMs }) => <Time ms={endsMs} /> },
            { head: 'Actions', kind: 'actions', cell: (link) => <Button does={() => askEnd(link)}>End</Button> },
          ]}
        />
      ) : (
        <p class="empty">An open cluster keeps no list of its links. They can only be ended all at once.</p>
      )}
    </Page>
  );
}

/** Asks for confirmation, because this cannot be undone. */
function askEnd(link: Item<'links'> | undefined): Promise<void> {
  const what = link === undefined ? 'all links' : `the link to “${nameOf(link.path)}”`;
  const end = async (): Promise<void> => {
    await (link === undefined ? call('endAllLinks', {}) : call('endLink', { id: link.id }));
    notice.value = { text: `Ended ${what}.` };
    closeDialog();
  };
  return showDialog(
    `End ${what}`,
    <Form verb={link === undefined ? 'End all links' : 'End the link'} does={end}>
      <p>An ended link never works again. The files stay.</p>
    </Form>,
  );
}
