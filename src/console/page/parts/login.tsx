// The login page. A login code is redeemed only by the button, because chat programs and mail scanners open links too.

import { useEffect, useState } from 'preact/hooks';
import { findLoginCode, parseLoginCode } from '../../../model/console.ts';
import { type ApiError, toApiError } from '../state/api.ts';
import { backOff } from '../state/change-feed.ts';
import { navigate, route } from '../state/router.ts';
import { loadCurrentUser, logIn, currentUser } from '../state/session.ts';
import { Field, Form } from './dialog.tsx';
import { Button, Title, ErrorMessage } from './page.tsx';

export function Login() {
  const { code } = route.value;
  const [failure, setFailure] = useState<ApiError | undefined>(undefined);
  const user = currentUser.value?.name;
  useEffect(() => {
    let isStopped = code !== undefined;
    // The link may be opened again in a browser that has already logged in with it.
    if (isStopped) loadCurrentUser().catch(() => undefined);
    void (async () => {
      for (let failures = 0; !isStopped; await backOff(failures++))
        await loadCurrentUser().catch((error: unknown) => setFailure(toApiError(error)));
    })();
    return () => {
      isStopped = true;
    };
  }, [code]);
  if (code === undefined && failure === undefined) return null;
  const clearCode = (): void => navigate(location.pathname + location.search, 'replace');
  const submitCode = async (loginCode: string): Promise<void> => {
    await logIn(loginCode);
    clearCode();
  };
  return (
    <main class="login">
      <p class="brand">OFFSHORE</p>
      <Title text={code === undefined ? 'Log in' : 'Welcome'} />
      {code !== undefined ? (
        <Form isInline submitLabel={`Log in as ${parseLoginCode(code)?.name}`} onSubmit={() => submitCode(code)}>
          <p>This link can be used only once. You will stay logged in on this browser.</p>
        </Form>
      ) : failure?.problem.status === 401 ? (
        <LoginForm onLogin={submitCode} isInline />
      ) : (
        <ErrorMessage failure={failure} />
      )}
      {code !== undefined && (
        <p>
          {user !== undefined && `This browser is already logged in as ${user}. `}
          <Button onClick={clearCode}>{user === undefined ? 'Use another link' : `Continue as ${user}`}</Button>
        </p>
      )}
    </main>
  );
}

export function LoginForm({
  onLogin,
  isInline = false,
}: {
  readonly onLogin: (code: string) => Promise<void>;
  readonly isInline?: boolean;
}) {
  return (
    <Form
      isInline={isInline}
      submitLabel="Log in"
      onSubmit={(field) => onLogin(findLoginCode(field('link')) ?? field('link').slice(0, 64))}
    >
      <p>
        Log in with a link instead of a password. To get one, choose <em>Add a device</em> on a device where you are
        logged in, run <code>offshore console</code> in a terminal, or ask your administrator.
      </p>
      <Field label="Login link" name="link" />
    </Form>
  );
}
