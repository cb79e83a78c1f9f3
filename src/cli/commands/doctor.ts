// swarm-drill doctor: checks what this machine can run, and how to fix problems.
import { Command } from 'commander';
import type { CheckedNeed } from '../../drill/conditions.ts';
import type { DoctorRow } from '../../lab/doctor/row.ts';
import { DrillError } from '../../support/errors.ts';
import { asReachedHere } from '../../support/project.ts';
import { EXIT } from '../../terminal/exit-codes.ts';
import { wrapWords } from '../../terminal/wrap-words.ts';
import { engineOption, jsonOption, offlineOption } from './options.ts';
import { createPalette } from '../../terminal/palette.ts';

export const doctorSubcommand = new Command('doctor')
  .description('check what this machine can run, and how to fix problems')
  .addOption(engineOption())
  .addOption(offlineOption())
  .addOption(jsonOption('the results'))
  .action(async ({ engine, json }: { readonly engine?: string; readonly json?: true }) => {
    const { runDoctor } = await import('../../lab/doctor/doctor.ts');
    const { observed: rows, lab } = await runDoctor(engine);
    const observed = [...rows, ...(await checkTar())];
    console.log(json ? JSON.stringify({ observed, lab }, undefined, 2) : observed.map(formatRow).join('\n'));
    if (!json) console.log(`\n${conclude(observed, lab)}`);
    if (!lab) process.exitCode = EXIT.inconclusive;
  });

function conclude(rows: readonly DoctorRow[], hasLab: boolean): string {
  if (!hasLab)
    return 'Drills cannot run on this machine yet. Fix each item that is marked "failed" above, and then follow any other advice.';
  return rows.every(({ state }) => state === 'ok')
    ? 'Drills can run on this machine.'
    : 'Drills can run on this machine, but with the limitations listed above.';
}

/** Only drills that read backups on this machine need GNU tar, so its absence does not rule out all drills. */
async function checkTar(): Promise<DoctorRow[]> {
  const { gnuTar } = await import('../../sources/gnu-tar.ts');
  try {
    gnuTar();
    return [];
  } catch (error) {
    if (!(error instanceof DrillError)) throw error;
    const detail = `for drills of your own backups and backup jobs, ${error.message}. Other drills run without GNU tar`;
    return [{ subject: 'tar', state: 'unproven', detail, fix: error.hint ?? '' }];
  }
}

/** For people; scripts match the states in the JSON output. Here, `unproven` is a known limitation of the machine. */
const LABELS: Readonly<Record<DoctorRow['state'], string>> = {
  ok: 'ok',
  "can't": 'failed',
  unproven: 'warning',
};

const formatRow = (row: DoctorRow): string => formatLabelled(row, LABELS[row.state]);

/** The JSON output calls every unmet need `missing`, but a drill with an error in its files is not missing. */
export const formatFinding = (need: CheckedNeed): string =>
  formatLabelled(need, need.subject === 'drill' && need.state === 'missing' ? 'invalid' : need.state);

/** Returns what was found and, where something is wrong, what to do. */
function formatLabelled({ subject, state, detail, fix }: DoctorRow | CheckedNeed, label: string): string {
  const { green, red, yellow, dim } = createPalette(process.stdout);
  const paint = { ok: green, "can't": red, missing: red, unproven: yellow }[state];
  const what = `${paint(label.padEnd(8))}  ${subject}: ${detail}`;
  const text = fix === undefined ? what : `${what}\n          ${dim(`what to do: ${asReachedHere(fix)}`)}`;
  // `validate` indents it.
  return wrapWords(text, process.stdout.columns && process.stdout.columns - 2);
}
