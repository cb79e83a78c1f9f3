// Measures the speed claims of the docs in one run on one machine, as ratios; one file a part.
import { workloadImages } from '../fixtures/images/recipes.ts';
import type { Lab } from '../src/lab/lab.ts';
import { openLab } from '../src/lab/open.ts';
import { usage } from '../src/support/errors.ts';
import { application } from './application/application.ts';
import { contents } from './contents/contents.ts';
import { commands } from './commands.ts';
import { commits } from './commits.ts';
import { comparison } from './comparison/comparison.ts';
import { copies, versionsToCopy } from './copies/copies.ts';
import { drill } from './drill.ts';
import { dump } from './dump/dump.ts';
import { example } from './example.ts';
import { failures } from './failures.ts';
import { firstRun } from './first-run.ts';
import { growth } from './growth.ts';
import { init } from './init.ts';
import { jobs } from './jobs.ts';
import { manifest } from './manifest.ts';
import { parts } from './parts.ts';
import { planEstimate } from './plan-estimate.ts';
import { productionManifest } from './production-manifest.ts';
import { projects } from './projects.ts';
import { restore } from './restore.ts';
import { seedOnce } from './seed-once.ts';
import { stored } from './stored.ts';
import { watch } from './watch.ts';
import { swarm } from './swarm.ts';
import { realRestore } from './real-restore.ts';

const PARTS: Readonly<Record<string, (lab: Lab) => Promise<void>>> = {
  swarm,
  drill,
  manifest,
  restore,
  stored,
  jobs,
  'first-run': firstRun,
  copies,
};

/** Those that need no lab, or open their own. */
const WITHOUT_LAB: Readonly<Record<string, () => void | Promise<void>>> = {
  application,
  contents,
  commands,
  commits,
  comparison,
  dump,
  example,
  failures,
  growth,
  init,
  parts,
  'plan-estimate': planEstimate,
  'production-manifest': productionManifest,
  projects,
  'real-restore': realRestore,
  'seed-once': seedOnce,
  watch,
};

/** They measure no speed, need to be told against what, or take half an hour. */
const ONLY_BY_NAME = [
  'application',
  'copies',
  'commands',
  'commits',
  'comparison',
  'dump',
  'example',
  'failures',
  'growth',
  'init',
  'parts',
  'plan-estimate',
  'production-manifest',
  'projects',
  'real-restore',
  'seed-once',
  'watch',
];

/** Runs the parts of these names; without names all but `ONLY_BY_NAME`. @throws DrillError `usage` for a name that no part has */
export async function bench(names: readonly string[]): Promise<void> {
  const known = Object.keys({ ...PARTS, ...WITHOUT_LAB });
  for (const name of names)
    if (!known.includes(name))
      throw usage(
        `expected a part of the bench (${known.join(', ')}), got "${name}"`,
        'name one of them, or none for all',
      );
  const isNamed = (name: string): boolean =>
    names.length === 0 ? !ONLY_BY_NAME.includes(name) : names.includes(name);
  for (const [name, part] of Object.entries(WITHOUT_LAB)) if (isNamed(name)) await part();
  if (!Object.keys(PARTS).some(isNamed)) return;
  await using lab = await openLab({
    images: workloadImages,
    ...(names.includes('copies') && { engineVersions: versionsToCopy }),
    progress: (doing) => console.error(`lab: ${doing}`),
  });
  for (const [name, part] of Object.entries(PARTS)) if (isNamed(name)) await part(lab);
}
