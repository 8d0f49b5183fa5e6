// Warns that a link cannot be opened from outside the home. The gateway decides, because a page cannot resolve names.

import { reachTexts } from '../../../model/link-reach.ts';
import { useQuery } from '../state/use-query.ts';

export function ReachNote({ url, subject }: { readonly url: string; readonly subject?: string }) {
  // The rest of a link is a credential.
  const reach = useQuery('linkReach', { origin: /^\w+:\/\/[^/]*/.exec(url)?.[0] ?? '' }).item;
  return reach === undefined || reach === 'anywhere' ? null : (
    <p class="warning" role="status">
      {reachTexts[reach].replace('This link', subject ?? '$&')} For links that work anywhere, an administrator can run
      “offshore domain set NAME --public”. The manual explains it in docs/anywhere.md.
    </p>
  );
}
