// The `import` subcommand of `s3`: its options and its report.

import { OffshoreError } from '../../../base/errors.ts';
import { sizeText } from '../../../base/human-format.ts';
import type { RemoteFiles } from '../../../client/remote-files.ts';
import { bucketsPath } from '../../../model/s3.ts';
import type { ImportListener, ImportOptions, ImportTally } from '../../../s3/import/import-job.ts';
import { askCredentials } from '../../backup/remote-credentials.ts';
import { quoteName, UsageProblem } from '../../failure.ts';
import { Option } from '../../framework/base-command.ts';
import { AccessCommand } from './access-command.ts';
import { mustName } from './user.ts';

export abstract class S3Import extends AccessCommand {
  versions = Option.Boolean('--versions', false, { description: 'import: include older versions and delete markers' });
  delete = Option.Boolean('--delete', false, {
    description: 'import: delete imported objects that the source no longer has',
  });
  metadata = Option.Boolean('--metadata', false, {
    description: 'import: also update the tags and metadata of unchanged objects',
  });
  check = Option.Boolean('--check', false, {
    description: 'import: only compare all bytes and metadata, and change nothing',
  });
  user = Option.String('--user', { description: 'import: the owner of the buckets (default: root)' });

  protected async importFrom(url: string, bucket: string | undefined): Promise<number> {
    const { session, signal } = this;
    if (this.check && (this.delete || this.metadata))
      throw new UsageProblem('--check cannot be combined with --delete or --metadata');
    if (!/^https?:\/\/[^/@]+(?:\/|$)/i.test(url))
      throw new UsageProblem('the URL must have the form https://HOST/BUCKET, without a key in it');
    const files = await this.remote();
    const options: ImportOptions = {
      url,
      bucket,
      owner: await this.#findOwner(files),
      credentials: await askCredentials(session, { url, input: this.answers }, signal),
      versions: this.versions ? 'all' : 'current',
      surplus: this.delete ? 'delete' : 'keep',
      mode: this.check ? 'check' : this.metadata ? 'refresh' : 'copy',
      operationId: this.run.operationId,
    };
    const trackers = await session.trackers();
    await this.withProgress(url, (show) =>
      session.deps.importBuckets(options, { files, trackers, listener: this.#listener(show) }, signal),
    );
    return this.statusFor(1);
  }

  async #findOwner(files: RemoteFiles): Promise<ImportOptions['owner']> {
    const me = await files.access.me(this.signal);
    if (me?.uid !== 0 || me.scopes.length > 0)
      throw new OffshoreError('permission-denied', {
        hint: 'Only root can import buckets, with a key that is not restricted with --path.',
      });
    if ((await files.formatLevel(this.signal)) < 5)
      throw new OffshoreError(
        'version-unsupported',
        { hint: 'Upgrade all trackers, then run: offshore config set format-level 5' },
        { message: 'Importing requires format level 5' },
      );
    const name = mustName(this.user ?? me.name);
    const owner = (await files.access.users(this.signal)).users.find((each) => each.name === name);
    if (owner === undefined) throw new OffshoreError('no-such-user', { user: name });
    return owner;
  }

  #listener(show: (progress: { readonly bytesDone: number }) => void): ImportListener {
    let bytesDone = 0;
    return {
      onProgress: (bytes) => {
        bytesDone += bytes;
        show({ bytesDone });
      },
      onFailure: (bucket, key, error) => {
        if (key !== undefined) this.beginMany();
        const name = key === undefined ? bucket : `${bucket}/${key}`;
        return this.failWith(
          this.check ? quoteName(name) : `cannot import ${quoteName(name)}`,
          `${bucketsPath}/${name}`,
          error,
        );
      },
      onSkippedSetting: (bucket, text) => this.warn(`${bucket}: ${text}`),
      onBucket: (bucket, tally) =>
        this.reportSuccess(
          { type: this.check ? 'bucket-checked' : 'bucket-imported', bucket, ...tally },
          `${bucket}: ${this.#summaryOf(tally)}`,
        ),
    };
  }

  #summaryOf({ copied, bytes, updated, unchanged, deleted, surplus, failed }: ImportTally): string {
    if (this.check) return `${unchanged} equal (${sizeText(bytes)}), ${failed} different`;
    const others = Object.entries({ updated, unchanged, deleted, 'only in this cluster': surplus, failed }).filter(
      ([, count]) => count > 0,
    );
    return [`${copied} copied (${sizeText(bytes)})`, ...others.map(([label, count]) => `${count} ${label}`)].join(', ');
  }
}
