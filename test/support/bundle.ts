// The file that `swarm bundle` writes, on a machine that has nothing else: alone in a directory, with any Node.js.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { swarmDrill } from './program.ts';

export interface Bundle extends AsyncDisposable {
  /** The only file in its directory. */
  readonly file: string;
  readonly directory: string;
}

export async function writeBundle(): Promise<Bundle> {
  const directory = await mkdtemp(join(tmpdir(), 'swarm-drill-alone-'));
  const file = join(directory, 'swarm-drill.mjs');
  const { exitCode, stderr } = await swarmDrill('swarm', 'bundle', '--output', file);
  if (exitCode !== 0) throw new Error(`swarm bundle: exit code ${exitCode}: ${stderr}`);
  return { file, directory, [Symbol.asyncDispose]: () => rm(directory, { recursive: true, force: true }) };
}
