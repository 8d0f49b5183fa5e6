// The login page. A login code is redeemed only by the button, because chat programs and mail scanners open links too.

import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { findLoginCode, parseLoginCode } from '../../../model/console.ts';
import type { LoginOptions } from '../../api/call.ts';
import { Form } from '../parts/dialog.tsx';
import { Field, type FieldReader, FileButton } from '../parts/fields.tsx';
import { Logo } from '../parts/icon.tsx';
import { Button, ErrorMessage, Title } from '../parts/page.tsx';
import { type ApiError, collect, type Item, request, toApiError } from '../state/api.ts';
import { base } from '../state/base.ts';
import { backOff } from '../state/change-feed.ts';
import { navigate, route } from '../state/router.ts';
import { currentUser, loadCurrentUser, logIn, returnFromProvider, visitProvider } from '../state/session.ts';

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
  const isInsecure = location.protocol === 'http:' && failure?.problem.status === 403;
  return (
    <LoginCard title={code === undefined ? 'Log in' : 'Welcome'}>
      {code !== undefined ? (
        <Form
          isInline
          submitLabel={`Log in as ${parseLoginCode(code)?.name}`}
          onSubmit={() => logIn('link', code).then(clearCode)}
        >
          <p>This link can be used only once. You will stay logged in on this browser.</p>
        </Form>
      ) : failure?.problem.status === 401 ? (
        <LoginForm onLogin={clearCode} />
      ) : (
        <ErrorMessage failure={failure} />
      )}
      {isInsecure && (
        <a class="button primary" href={location.href.replace('http:', 'https:')}>
          Continue with HTTPS
        </a>
      )}
      {code !== undefined && (
        <p>
          {user !== undefined && `This browser is already logged in as ${user}. `}
          <Button onClick={clearCode}>{user === undefined ? 'Log in another way' : `Continue as ${user}`}</Button>
        </p>
      )}
      <CertificateNote />
    </LoginCard>
  );
}

/** `/openid`, to which the provider redirects the browser. */
export function OpenIdReturn() {
  const [failure, setFailure] = useState<ApiError | undefined>(undefined);
  useEffect(() => void returnFromProvider().catch((error: unknown) => setFailure(toApiError(error))), []);
  return (
    <LoginCard title={failure === undefined ? 'Logging in…' : 'Could not log in'}>
      <ErrorMessage failure={failure} />
      {failure !== undefined && (
        <a class="button" href={`${base}/`}>
          Start again
        </a>
      )}
    </LoginCard>
  );
}

export function LoginForm({ onLogin }: { readonly onLogin: () => void }) {
  const provider = useLoginOptions()?.provider;
  const [needsCode, setNeedsCode] = useState(false);
  const withPassword = (field: FieldReader) =>
    logIn(
      'password',
      JSON.stringify({ user: field('user'), password: field('password'), code: field('code') || undefined }),
    ).then(onLogin, (error: unknown) => {
      if (needsCode || toApiError(error).problem.code !== 'code-required') throw error;
      setNeedsCode(true);
    });
  const withLink = (field: FieldReader) =>
    logIn('link', findLoginCode(field('link')) ?? field('link').slice(0, 64)).then(onLogin);
  const withProvider = async () =>
    (await collect(request<Item<'connectOpenId'>>('login/openid-begin', ''))).forEach(visitProvider);
  return (
    <div class="login-ways">
      <Form isInline submitLabel="Log in" onSubmit={withPassword}>
        <Field label="Username" name="user" autocomplete="username" />
        <Field label="Password" name="password" type="password" autocomplete="current-password" />
        {needsCode && <CodeField />}
      </Form>
      {provider !== undefined && <Form isInline submitLabel={`Continue with ${provider}`} onSubmit={withProvider} />}
      <details>
        <summary>Log in with a link</summary>
        <Form isInline submitLabel="Use link" onSubmit={withLink}>
          <p class="muted">
            No password? Choose <em>Add a device</em> on a device where you are logged in, or ask your administrator for
            a link.
          </p>
          <Field label="Login link" name="link" />
        </Form>
      </details>
      <details>
        <summary>Log in as root</summary>
        <p class="muted">
          Root has no password. Use the secret that you saved during the setup, or run <code>offshore console</code>.
        </p>
        <FileButton onText={(secret) => logIn('secret', secret).then(onLogin)}>Choose the secret file</FileButton>
      </details>
    </div>
  );
}

/** Optional for the browser, since the username may change to one that needs no code. */
export function CodeField() {
  useEffect(() => document.querySelector<HTMLElement>('input[name=code]')?.focus(), []);
  return (
    <Field
      label="Code from your authenticator app, or a recovery code"
      name="code"
      autocomplete="one-time-code"
      isOptional
    />
  );
}

export function useLoginOptions(): LoginOptions | undefined {
  const [options, setOptions] = useState<LoginOptions | undefined>(undefined);
  useEffect(
    () =>
      void collect(request<LoginOptions>('login/options', '')).then(
        ([first]) => setOptions(first),
        () => undefined,
      ),
    [],
  );
  return options;
}

function CertificateNote() {
  const fingerprint = useLoginOptions()?.fingerprint;
  return fingerprint === undefined ? null : (
    <details>
      <summary>Why did my browser warn me?</summary>
      <p class="muted">
        The connection is encrypted, but with the cluster’s own certificate, which your browser does not know. Its
        SHA-256 fingerprint in the browser’s certificate details must match the one that this machine printed when it
        was set up:
      </p>
      <code>{fingerprint}</code>
      <p>
        <a href={`${base}/certificate`}>Stop the warning on this device</a>
      </p>
    </details>
  );
}

export function LoginCard({ title, children }: { readonly title: string; readonly children: ComponentChildren }) {
  return (
    <main class="login">
      <p class="brand">
        <Logo />
        OFFSHORE
      </p>
      <Title text={title} />
      {children}
    </main>
  );
}
