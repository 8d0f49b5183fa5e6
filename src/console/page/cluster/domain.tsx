// The cluster's domain name: its state, and the form that sets it. Settings and the setup show the same card.

import { useEffect } from 'preact/hooks';
import { second } from '../../../base/limits/measures.ts';
import { authorityTermsUrl, domainNotice, type DomainStatus, domainText } from '../../../model/domain.ts';
import { closeDialog, Form, showConfirmation, showDialog } from '../parts/dialog.tsx';
import { Checkbox, Field, type FieldReader } from '../parts/fields.tsx';
import { Button, Card } from '../parts/page.tsx';
import { call } from '../state/api.ts';
import { localChangeCount } from '../state/notice.ts';
import { useQuery } from '../state/use-query.ts';

/** `isLoaded` is false until the leader has responded. */
export function useDomain(): { readonly isLoaded: boolean; readonly domain: DomainStatus | undefined } {
  const { item } = useQuery('domain', {}, 2 * second);
  return { isLoaded: item !== undefined, domain: item?.domain };
}

export function DomainCard() {
  const { isLoaded, domain } = useDomain();
  // The page also shows the `gateway` setting, which the leader changes a while after the form was sent.
  useEffect(() => {
    if (domain?.url !== undefined) localChangeCount.value += 1;
  }, [domain?.url]);
  if (!isLoaded) return null;
  return (
    <Card title="Domain" description={<DomainSummary domain={domain} />} actions={<DomainButtons domain={domain} />} />
  );
}

export function DomainSummary({ domain }: { readonly domain: DomainStatus | undefined }) {
  if (domain === undefined)
    return <>With a free domain name, browsers and phones open the console and links without a warning.</>;
  return (
    <span role="status">
      {domain.url === undefined ? (
        domain.name
      ) : (
        <a class="inline" href={`${domain.url}/`}>
          {domain.name}
        </a>
      )}
      : {domainText(domain)}.
    </span>
  );
}

export function DomainButtons({ domain }: { readonly domain: DomainStatus | undefined }) {
  const remove = () =>
    showConfirmation({
      title: 'Remove the domain?',
      text: 'Browsers will warn again, also for the links that you have sent. New links will contain an address.',
      label: 'Remove',
      run: () => call('setDomain', {}),
    });
  return (
    <>
      {domain && <Button onClick={remove}>Remove</Button>}
      <Button onClick={() => showDomainDialog(domain)}>{domain ? 'Change domain' : 'Set up a domain'}</Button>
    </>
  );
}

function showDomainDialog(domain: DomainStatus | undefined): Promise<void> {
  const save = async (field: FieldReader): Promise<void> => {
    const name = field('name').replace(/^https?:\/\/|\.?\/?$/gi, '');
    await call('setDomain', { domain: { name, token: field('token'), isPublic: field('isPublic') !== '' } });
    closeDialog();
  };
  return showDialog(
    'Domain',
    <Form submitLabel="Get a certificate" onSubmit={save}>
      <p>
        Get a free name and a token from <OutsideLink url="https://desec.io/" text="deSEC" />, which is recommended, or
        from <OutsideLink url="https://www.duckdns.org/" text="DuckDNS" />.
      </p>
      <Field label="Name" name="name" value={domain?.name} placeholder="smith.dedyn.io" />
      <Field label="Token" name="token" type="password" />
      <Checkbox
        label="Point the name at my router, where I forward the port, so that it works away from home"
        name="isPublic"
        isChecked={domain?.isPublic}
      />
      <p class="muted">
        {domainNotice} (<OutsideLink url={authorityTermsUrl} text="read the terms" />
        ).
      </p>
    </Form>,
  );
}

function OutsideLink({ url, text }: { readonly url: string; readonly text: string }) {
  return (
    <a class="inline" href={url} target="_blank" rel="noreferrer">
      {text}
    </a>
  );
}
