// The login page. A login code is redeemed only by the button, because chat programs and mail scanners open links too.

import { useEffect, useState } from 'preact/hooks';
import { findLoginCode, parseLoginCode } from '../../../model/console.ts';
import { type Failure, toFailure } from '../state/api.ts';
import { backOff } from '../state/news.ts';
import { go, place } from '../state/place.ts';
import { learnMe, logIn, me } from '../state/session.ts';
import { Field, Form } from './dialog.tsx';
import { Button, Title, Trouble } from './page.tsx';

export function Login() {
  const { code } = place.value;
  const [failure, setFailure] = useState<Failure | undefined>(undefined);
  const user = me.value?.name;
  useEffect(() => {
    let isOver = code !== undefined;
    // The link may be opened again in a browser that has already logged in with it.
    if (isOver) learnMe().catch(() => undefined);
    void (async () => {
      for (let failures = 0; !isOver; await backOff(failures++))
        await learnMe().catch((error: unknown) => setFailure(toFailure(error)));
    })();
    return () => {
      isOver = true;
    };
  }, [code]);
  if (code === undefined && failure === undefined) return null;
  const leave = (): void => go(location.pathname + location.search, 'replace');
  const enter = async (given: string): Promise<void> => {
    await logIn(given);
    leave();
  };
  return (
    <main class="login">
      <p class="brand">OFFSHORE</p>
      <Title text={code === undefined ? 'Log in' : 'Welcome'} />
      {code !== undefined ? (
        <Form isInPage verb={`Log in as ${parseLoginCode(code)?.name}`} does={() => enter(code)}>
          <p>This link can be used only once. You will stay logged in on this browser.</p>
        </Form>
      ) : failure?.problem.status === 401 ? (
        <LoginForm enter={enter} isInPage />
      ) : (
        <Trouble failure={failure} />
      )}
      {code !== undefined && (
        <p>
          {user !== undefined && `This browser is already logged in as ${user}. `}
          <Button does={leave}>{user === undefined ? 'Use another link' : `Continue as ${user}`}</Button>
        </p>
      )}
    </main>
  );
}

export function LoginForm({
  enter,
  isInPage = false,
}: {
  readonly enter: (code: string) => Promise<void>;
  readonly isInPage?: boolean;
}) {
  return (
    <Form
      isInPage={isInPage}
      verb="Log in"
      does={(field) => enter(findLoginCode(field('link')) ?? field('link').slice(0, 64))}
    >
      <p>
        Log in with a link instead of a password. To get one, choose <em>Add a device</em> on a device where you are
        logged in, run <code>offshore console</code> in a terminal, or ask your administrator.
      </p>
      <Field label="Login link" name="link" />
    </Form>
  );
}
