// Base of commands that start or watch jobs: waits for one with progress. Ctrl-C ends the watching, never the job.

import type { JobId } from '../../../base/ids.ts';
import type { JobStatus } from '../../../protocol/job-api.ts';
import { Option, ShellCommand } from '../../framework/base-command.ts';
import { exitStatus } from '../../failure.ts';
import { jobLine, timeLeftMs } from '../../reports/job-rows.ts';
import { StatusLine } from '../../ui/status-line.ts';

export abstract class JobCommand extends ShellCommand {
  wait = Option.Boolean('-w,--wait', false, { description: 'Wait for the job to finish (default)' });

  /** Exit status: 0 when all of it was done. */
  protected async waitForJob(id: JobId): Promise<number> {
    const { clock } = this.session.deps;
    const line = new StatusLine({ sink: this.run.stderr, clock });
    const begun: { atMs: number; done: number | undefined } = { atMs: clock.monotonicMs(), done: undefined };
    const onProgress = async (job: JobStatus): Promise<void> => {
      begun.done ??= job.done;
      if (!this.quiet) await line.show(jobLine(job, timeLeftMs(job, { done: begun.done, ms: clock.monotonicMs() - begun.atMs })));
    };
    const job = await (await this.remote()).jobs.follow(id, { signal: this.signal, onProgress }).catch(async (error: unknown) => {
      await line.clear();
      if (this.signal.aborted) await this.note(`Job ${id} continues in the background. To watch it: jobs wait ${id}. To cancel it: jobs cancel ${id}`);
      throw error;
    });
    await line.clear();
    return this.reportJob(job);
  }

  protected async reportJob(job: JobStatus): Promise<number> {
    if (this.json) await this.jsonLine({ type: 'job', ...job });
    else await this.note(jobLine(job));
    return job.state === 'cancelled' || job.state === 'failed' || job.failed > 0 ? exitStatus.failed : exitStatus.ok;
  }
}
