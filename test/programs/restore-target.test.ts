// The script that tells whether the target of a restore has data.
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { LOOK } from '../../src/restorer/machine/look.ts';
import { needs } from '../support/needs.ts';

/** An NFS server with `root_squash` treats root as this user. */
const NOBODY = 65_534;

test('a target that cannot be listed is not taken for an empty one', needs('root', 'Linux'), async () => {
  const place = await mkdtemp(join(tmpdir(), 'swarm-drill-look-'));
  onTestFinished(() => rm(place, { recursive: true }));
  await writeFile(join(place, 'orders'), 'abc');
  const script = LOOK.replaceAll('/place', place);
  const look = () =>
    execa('bash', ['-euo', 'pipefail', '-c', script, 'bash', '10', ''], {
      cwd: '/',
      uid: NOBODY,
      reject: false,
    });

  expect(await look()).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('Permission denied') });
  await chmod(place, 0o755);
  expect(await look()).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('file 3 orders\0') });
});
