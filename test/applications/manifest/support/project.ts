// Synapse's project as its owner has it, with the drill that `init` writes.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { onTestFinished } from 'vitest';
import { MAIN } from '../../../support/program.ts';
import { initDrill, runDrill } from '../../support/drill.ts';
import { record, RESTIC_PASSWORD, SYNAPSE } from './record.ts';

const ANSWERS = {
  store: ['--from', '../backup', '--env', '../backup.env'],
  fillIn: { 'TODO-page': '_matrix/client/v3/profile/@owner:matrix.test', 'TODO-text': 'displayname' },
};

/** A failed test keeps the project and its logs. */
export async function openProject() {
  const { name } = SYNAPSE;
  const recorded = await record();
  const home = await mkdtemp(join(tmpdir(), `swarm-drill-manifest-${name}-`));
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') process.stderr.write(`kept ${home}\n`);
    else await rm(home, { recursive: true });
  });
  const cwd = join(home, name);
  await execa('cp', ['--archive', join(recorded, 'clone'), cwd]);
  await writeFile(join(home, 'backup.env'), `RESTIC_PASSWORD=${RESTIC_PASSWORD}\n`, { mode: 0o600 });
  let initialized: Promise<void> | undefined;

  return {
    /** Drills a recorded repository, and runs `init` on the first one. */
    async drill(repository: string) {
      await execa('cp', [
        '--archive',
        '--no-target-directory',
        join(recorded, repository),
        join(home, 'backup'),
      ]);
      await (initialized ??= initDrill(cwd, { ...SYNAPSE, ...ANSWERS }));
      const result = await runDrill(cwd, name, '--in-full', join(home, `${repository}.in-full.log`));
      await writeFile(join(home, `${repository}.log`), result.output);
      return result;
    },
    accept: (things: readonly string[]) =>
      execa(process.execPath, [MAIN, 'accept', name, ...things, '--recurring', '--because', 'cleaned up'], {
        cwd,
      }),
  };
}
