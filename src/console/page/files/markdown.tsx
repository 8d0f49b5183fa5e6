// Renders Markdown as elements. The tokens of marked are never converted to an HTML string, HTML in the file is shown
// literally, and images load only from the cluster.

import { Lexer, type MarkedToken, type Token } from 'marked';
import { type ComponentChildren, h } from 'preact';
import { href } from '../state/router.ts';

const entities: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', nbsp: '\u00a0' };

export function markdown(text: string, folder: string): ComponentChildren {
  /** Undefined for an address outside the cluster. */
  const internalUrl = (page: string, target: string): string | undefined => {
    const base = `${location.origin}${href(page, folder).replace(/\/?$/, '/')}`;
    const url = URL.canParse(target, base) ? new URL(target, base) : undefined;
    return url?.origin === location.origin && url.pathname.startsWith(href(page)) ? url.pathname : undefined;
  };
  const renderTokens = (tokens: readonly Token[] = []): ComponentChildren =>
    tokens.map((token) => renderToken(token as MarkedToken));
  const renderToken = (token: MarkedToken): ComponentChildren => {
    switch (token.type) {
      case 'heading':
        return h(`h${Math.min(6, token.depth + 1)}`, {}, renderTokens(token.tokens));
      case 'paragraph':
        return <p>{renderTokens(token.tokens)}</p>;
      case 'blockquote':
      case 'strong':
      case 'em':
      case 'del':
        return h(token.type, {}, renderTokens(token.tokens));
      case 'br':
      case 'hr':
        return h(token.type, {});
      case 'code':
        return <pre>{token.text}</pre>;
      case 'codespan':
        return <code>{token.text}</code>;
      case 'list':
        return h(token.ordered ? 'ol' : 'ul', {}, renderTokens(token.items));
      case 'list_item':
        return <li>{renderTokens(token.tokens)}</li>;
      case 'link':
        return h(
          'a',
          {
            class: 'inline',
            rel: 'noreferrer',
            href: /^(?:https?|mailto):/i.test(token.href) ? token.href : internalUrl('browse', token.href),
          } as object,
          renderTokens(token.tokens),
        );
      case 'image':
        return internalUrl('files', token.href) === undefined ? (
          token.text
        ) : (
          <img src={internalUrl('files', token.href)} alt={token.text} />
        );
      case 'table':
        return h(
          'table',
          {},
          h(
            'thead',
            {},
            h(
              'tr',
              {},
              token.header.map((cell) => h('th', {}, renderTokens(cell.tokens))),
            ),
          ),
          h(
            'tbody',
            {},
            token.rows.map((row) =>
              h(
                'tr',
                {},
                row.map((cell) => h('td', {}, renderTokens(cell.tokens))),
              ),
            ),
          ),
        );
      case 'text':
        return token.tokens === undefined
          ? token.raw.replace(/&(amp|lt|gt|quot|nbsp);/g, (_, name: string) => entities[name] ?? '')
          : renderTokens(token.tokens);
      case 'escape':
        return token.text;
      case 'def':
      case 'space':
        return null;
      default:
        return token.raw;
    }
  };
  return renderTokens(Lexer.lex(text));
}
