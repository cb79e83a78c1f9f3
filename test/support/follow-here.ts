// Follows a runbook on this machine, in the terminal that a drill gives it, and says what the drill would say.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { parseRunbook } from '../../src/project/drill-file/definition.ts';
import { TraceReader } from '../../src/pipeline/restore/runbook/events.ts';
import { findTrouble, isComplete } from '../../src/pipeline/restore/runbook/judge.ts';
import { planRunbook } from '../../src/pipeline/restore/runbook/plan.ts';
import { readEnd, settingsOf } from '../../src/pipeline/restore/runbook/run.ts';
import { ROOT } from './program.ts';

const OWN = join(ROOT, 'src/pipeline/scripts');

type Fields = Partial<Parameters<typeof parseRunbook>[0]>;

/** @param home the folder that it runs in; programs in its `bin` come first */
export async function followHere(
  home: string,
  script: string,
  { run = 'restore.sh', ...fields }: Fields = {},
) {
  await writeFile(join(home, run), script);
  const planned = await planRunbook(parseRunbook({ run, ...fields }), home);
  const path = join(home, planned.steps.length > 0 ? `${run}.sh` : run);
  await writeFile(path, planned.script);
  const runbook = { ...planned, path, argv: [...planned.argv.slice(0, -1), path] };
  const {
    stdout,
    stderr,
    exitCode = null,
    durationMs,
  } = await execa('python3', ['-B', join(OWN, 'terminal.py')], {
    cwd: home,
    reject: false,
    timeout: 30_000,
    stripFinalNewline: false,
    env: {
      BASH_ENV: join(OWN, 'trace.sh'),
      LC_ALL: 'C',
      PATH: `${home}/bin:${process.env['PATH']}`,
      DRILL_SETTINGS: JSON.stringify(settingsOf(runbook)),
    },
  });
  const reader = new TraceReader();
  for (const piece of stdout.match(/[^]{1,37}/g) ?? []) reader.read(piece);
  const ended = readEnd(runbook, reader, { reported: stderr, exitCode, seconds: durationMs / 1000 });
  return {
    ...ended,
    shown: stdout.replaceAll(/\0[^\0]*\0/g, '').replaceAll('\r', ''),
    trouble: findTrouble(runbook, ended),
    isComplete: isComplete(runbook, ended),
  };
}
