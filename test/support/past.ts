// Nights of one check of the application, with the files that drills and `accept` really write.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { onTestFinished } from 'vitest';
import { readAccepted, writeAccepted } from '../../src/pipeline/verify/trends/accepted.ts';
import { contentsFile, readContents } from '../../src/pipeline/verify/trends/remembered.ts';
import { runCheck } from '../../src/drill/run-check.ts';
import type { Accepted } from '../../src/model/contents.ts';
import { type Judged, type Past, readPast } from '../../src/pipeline/verify/application/findings.ts';
import { reasonsOf } from './findings.ts';

export async function openNights(subject = '/subject') {
  const reports = await mkdtemp(join(tmpdir(), 'nights-'));
  onTestFinished(() => rm(reports, { recursive: true }));
  const drillFile = join(reports, 'shop.drill.yml');
  const file = contentsFile(reports, 'shop');
  return {
    file,
    /** Returns `pass`, `fail`, `unproven` or `open`, with the findings, or else with why nothing was checked. */
    night: async (judge: (past: Past) => Judged | Promise<Judged>, isUpgrade = false) => {
      // Nights are told apart by their times.
      await sleep(2);
      const past = await readPast(subject, { drillFile, reports, isUpgrade });
      const observe = async () => past.conclude(await judge(past));
      const check = await runCheck({
        name: '',
        required: true,
        doesNotProve: '',
        covers: [],
        observe,
      });
      const all = reasonsOf(check);
      const findings = all.filter(({ is }) => is !== 'not-checked');
      return {
        result: check.required ? check.result : 'open',
        detail: check.detail,
        reasons: findings.length > 0 ? findings : all,
      };
    },
    /** Accepts all that the last night has found. @param scope `{}` stores it as 0.4.0 did */
    accept: async (
      because: string,
      scope: Pick<Accepted, 'once' | 'recurring'> = { once: true },
    ): Promise<void> => {
      const { losses = [], takenAt = '' } = (await readContents(file))[subject]?.at(-1) ?? {};
      const added = losses.map((loss) => ({
        ...loss,
        ...scope,
        of: subject,
        takenAt,
        because,
        by: 'a test',
        at: takenAt,
      }));
      await writeAccepted(drillFile, [...(await readAccepted(drillFile)), ...added]);
    },
  };
}
