// `/certificate`: the cluster's CA, with the steps that install it on each system. It needs no login, because the
// browser's warning comes first.

import { useEffect, useState } from 'preact/hooks';
import { type DeviceAuthorityInfo, deviceAuthorityPaths } from '../../../model/device-authority.ts';
import { CopyText } from '../parts/copy-text.tsx';
import { Icon, Logo } from '../parts/icon.tsx';
import { Loading, Title } from '../parts/page.tsx';
import { base } from '../state/base.ts';

interface Guide {
  readonly system: string;
  readonly userAgent: RegExp;
  readonly steps: readonly string[];
  readonly command?: string;
}

const guides: readonly Guide[] = [
  {
    system: 'Windows',
    userAgent: /Windows/,
    steps: [
      'To see its SHA-256 fingerprint, run “certutil -dump offshore-ca.crt” in the folder of the download.',
      'Open the downloaded file, and click Install Certificate.',
      'Choose Current User, then “Place all certificates in the following store”, and select Trusted Root Certification Authorities.',
      'Confirm the warning, and restart the browser.',
    ],
  },
  {
    system: 'macOS',
    userAgent: /Macintosh/,
    steps: [
      'Open the downloaded file. Keychain Access adds it to the login keychain.',
      'Double-click the certificate there, and expand Trust.',
      'Set “Secure Sockets Layer (SSL)” to Always Trust, and close the window.',
    ],
  },
  {
    system: 'iPhone and iPad',
    userAgent: /iPhone|iPad/,
    steps: [
      'Download the certificate in Safari, and tap Allow.',
      'In Settings, tap Profile Downloaded, then Install.',
      'In Settings, open General, About, Certificate Trust Settings, and turn on full trust for the certificate.',
    ],
  },
  {
    system: 'Android',
    userAgent: /Android/,
    steps: [
      'In Settings, search for “CA certificate”. It is under Encryption & credentials, Install a certificate.',
      'Tap Install anyway, and select the downloaded file.',
      'Chrome now trusts the cluster. Many apps ignore installed certificates, and need a domain name instead.',
    ],
  },
  {
    system: 'Linux',
    userAgent: /X11/,
    steps: [
      'Chrome and Chromium: open chrome://settings/certificates, and import the file as a trusted authority for websites.',
      'Other programs, on Debian and Ubuntu: run the command below in the folder of the download.',
      'On Fedora and Arch, run “sudo trust anchor offshore-ca.crt” instead.',
    ],
    command: 'sudo cp offshore-ca.crt /usr/local/share/ca-certificates/ && sudo update-ca-certificates',
  },
  {
    system: 'Firefox',
    userAgent: /Firefox/,
    steps: [
      'If the download opens a dialog, select “Trust this CA to identify websites”.',
      'Otherwise open Settings, Privacy & Security, View Certificates, Authorities, and import the file with that option.',
      'On Android, follow the steps for Android. Then tap the logo in About Firefox five times, and turn on “Use third party CA certificates” in Secret Settings.',
    ],
  },
];

export function Certificate() {
  const [info, setInfo] = useState<DeviceAuthorityInfo | 'none' | 'unreachable' | undefined>(undefined);
  useEffect(() => {
    fetch(base + deviceAuthorityPaths.info)
      .then((response) => (response.ok ? response.json() : response.status === 404 ? 'none' : 'unreachable'))
      .then(setInfo, () => setInfo('unreachable'));
  }, []);
  return (
    <main class="login is-wide">
      <p class="brand">
        <Logo />
        OFFSHORE
      </p>
      <Title text="Trust this cluster" />
      {info === undefined ? (
        <Loading />
      ) : typeof info === 'string' ? (
        <p class="error" role="alert">
          {info === 'none'
            ? 'This cluster has no certificate to install. It requires a closed cluster at format level 5 or later.'
            : 'The gateway is not responding. Reload this page.'}
        </p>
      ) : (
        <Instructions {...info} />
      )}
      <p>
        <a href={`${base}/`}>Go to the console</a>
      </p>
    </main>
  );
}

function Instructions({ name, sha256 }: DeviceAuthorityInfo) {
  return (
    <>
      <p>
        Install the cluster’s certificate authority, “{name}”, once on each device. The browser then stops warning when
        you open the cluster. If it does not warn now, you do not need this.
      </p>
      <p>
        {/* The router leaves absolute URLs to the browser. */}
        <a class="button primary" href={location.origin + base + deviceAuthorityPaths.certificate}>
          <Icon name="down" /> Download the certificate
        </a>
      </p>
      <h2>Check it</h2>
      <p>
        Before you trust the file, compare the fingerprint that your device shows for it with the one that “offshore
        secret ca” prints on a machine of the cluster.
      </p>
      <CopyText label="SHA-256 fingerprint" text={sha256} />
      <h2>Install it</h2>
      {guides.map(({ system, userAgent, steps, command }) => (
        <details key={system} open={userAgent.test(navigator.userAgent)}>
          <summary>{system}</summary>
          <ol>
            {steps.map((step) => (
              <li key={step}>{step}</li>
            ))}
          </ol>
          {command !== undefined && <CopyText label="Command" text={command} />}
        </details>
      ))}
      <h2>What it allows</h2>
      <p>
        It cannot vouch for other websites, such as your bank. Anyone who steals the cluster’s secret could use it to
        pose as this cluster, or as a device that you open by IP address or by a local name, such as your router. Remove
        it from your devices if that happens.
      </p>
    </>
  );
}
