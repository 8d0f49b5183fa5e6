// domain: the cluster's DNS name and its trusted certificate. The leader does the work; `set` waits for the result.

import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { authorityTermsUrl, domainNotice, type DomainStatus, domainText } from '../../../model/domain.ts';
import { domainName, domainSettings } from '../../../protocol/domain-api.ts';
import { mustBeValid } from '../../../protocol/schema/typed.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { Option } from '../../framework/base-command.ts';
import { AccessCommand } from './access-command.ts';

export class Domain extends AccessCommand {
  static override readonly names = ['domain'];
  static readonly help = {
    category: 'Access',
    description: 'Give the cluster a name, and a certificate that browsers trust',
    details: `domain [show]    show the name, its address and its certificate
domain set NAME  use this name, and wait for its certificate
domain remove    delete the token and the certificate, and use addresses in new links

Get a free name and a token from desec.io or duckdns.org. \`set\` reads the token from
standard input. The leader then points the name at a running gateway, and renews the
certificate. No port needs to be open.

Exit status: 1 if the name or its certificate has a problem.`,
    examples: [
      ['use a name at home', 'domain set smith.dedyn.io'],
      ['use it from anywhere, through a forwarded port', 'domain set --public smith.dedyn.io'],
    ],
  } as const;

  public = Option.Boolean('--public', false, { description: 'set: point the name at the router, not at a gateway' });

  execute(): Promise<number> {
    if (this.public && (this.words[0] === undefined || this.literal(this.words[0]) !== 'set'))
      throw new UsageProblem('--public requires set');
    return this.runSubcommand([
      { form: 'show', run: async () => this.#show(await this.#status()) },
      { form: 'set NAME', run: (name) => this.#set(name) },
      { form: 'remove', run: () => this.#remove() },
    ]);
  }

  async #status(): Promise<DomainStatus | undefined> {
    return (await this.remote()).accounts.domain(this.signal);
  }

  async #show(domain: DomainStatus | undefined): Promise<number> {
    if (domain === undefined) {
      if (!this.json) await this.note('This cluster has no domain. To set one: offshore domain set NAME');
      return exitStatus.ok;
    }
    if (this.json) await this.jsonLine({ type: 'domain', ...domain });
    else {
      await this.line(this.safe(`${domain.name}: ${domainText(domain)}`));
      if (domain.url !== undefined) await this.line(this.safe(`Console and links: ${domain.url}/`));
    }
    return domain.problem === undefined ? exitStatus.ok : exitStatus.failed;
  }

  async #set(name: string): Promise<number> {
    mustBeValid(domainName, { name });
    // A caller who may not do this learns so before the prompt.
    await this.#status();
    if (!this.json) await this.note(`${domainNotice}: ${authorityTermsUrl}`);
    const settings = { name, token: await this.readLine('Token'), isPublic: this.public };
    await (await this.remote()).accounts.setDomain({ domain: mustBeValid(domainSettings, settings) }, this.signal);
    if (!this.json) await this.note('The token is valid. Waiting for the certificate, which takes about a minute');
    let domain = await this.#status();
    for (let waitedMs = 0; domain?.state === 'pending'; waitedMs += limits.domainPollMs) {
      if (waitedMs >= limits.domainSetWaitMs) {
        const hint = 'The leader keeps trying. To see the result: offshore domain';
        throw new OffshoreError('timeout', { hint }, { message: 'The certificate has not been issued yet' });
      }
      await this.session.sleep(limits.domainPollMs, this.signal);
      domain = await this.#status();
    }
    const status = await this.#show(domain);
    if (!this.json && status !== exitStatus.ok)
      await this.note('The leader keeps trying. To see the result: offshore domain');
    else if (!this.json && this.public)
      await this.note("On the router, forward the port of that address to a machine's gateway");
    return status;
  }

  async #remove(): Promise<void> {
    await (await this.remote()).accounts.setDomain({}, this.signal);
    const text = 'Removed the domain. Revoke its token, and delete its records, at the DNS provider';
    await this.reportSuccess({ type: 'domain-removed' }, text);
  }
}
