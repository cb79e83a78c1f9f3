// Runs a drill of a stored backup whose result is clear before any node starts: one that asks for a node fails.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runDrill } from '../../../src/drill/run.ts';
import { writeDrillReport } from '../../../src/pipeline/report/write.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { loadDrillFile } from '../../../src/drill-kinds/backup-drill.ts';
import { runtime } from '../../support/in-memory-drill.ts';

export async function runWithoutNodes(file: string): Promise<Report> {
  const dir = await mkdtemp(join(tmpdir(), 'swarm-drill-'));
  const openSite = (): never => {
    throw new Error('the drill asked for a node');
  };
  try {
    await runDrill(
      await loadDrillFile(file),
      { ...runtime, openSite },
      {
        dir,
        seed: 'seed',
        size: 'small',
        keep: false,
        objectives: {},
        signal: new AbortController().signal,
        rerunCommand: 'npm test',
      },
    );
    return await writeDrillReport(dir);
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
}
