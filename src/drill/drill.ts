// Declares a drill: validates its plan, names it after its file and registers it for runners.
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { getCallSites } from 'node:util';
import { EXPECTED_VERSION, isEngineVersion } from '../support/engine-version.ts';
import { usage } from '../support/errors.ts';
import type { Backups } from './backups.ts';
import { type Conditions, engineVersionsOf } from './conditions.ts';
import type { AnyPlan, Drill, Plan, Rehearsal, Restored, Seeded } from './plan.ts';
import { TAGS } from './tags.ts';
import { onlyWorkloadOf } from './workload-defaults.ts';

const MOST_MANAGERS = 7;
const MOST_WORKERS = 10;

/** Every drill has these functions. */
const REQUIRED_PHASES = ['seed', 'backup', 'drift', 'disaster', 'restore', 'verify'] as const;

/**
 * Declares the drill of the calling file; `drills/<name>.drill.ts` gives it its name, and a plan's variant a second part.
 * If the file reads exactly one stack or Compose project, `topology` and `images` default to what that needs.
 * @throws DrillError `usage` if a phase is missing, or the variant, the tags, the topology or an objective is invalid
 */
export function drill<W extends Seeded, B, K extends Backups, S, R extends Restored>(
  title: string,
  plan: Omit<Plan<W, B, K, S, R>, 'topology'> & Partial<Pick<Plan, 'topology'>>,
): Rehearsal {
  const file = callingFile();
  requirePhases(nameOf(file, plan.variant), plan);
  const workload = onlyWorkloadOf(file);
  const { topology = workload?.topology, images = workload?.images } = plan;
  const conditions: Partial<Conditions> = workload
    ? { ...plan, ...(topology && { topology }), images }
    : plan;
  // The five type parameters only help the author. The runner passes each phase the result of the previous one.
  return declare(title, file, conditions as Plan);
}

/** Names the drill after its file, and registers it. @throws DrillError `usage` */
export function declare<P extends AnyPlan>(title: string, file: string, plan: P): Drill<P> {
  const name = nameOf(file, plan.variant);
  validate(name, plan);
  const drill: Drill<P> = { name, title, file, plan };
  declared.push(drill);
  notify(drill);
  return drill;
}

const nameOf = (file: string, variant: string | undefined): string =>
  [basename(file).replace(/(\.drill|\.test)?\.(ts|ya?ml)$/i, ''), variant]
    .filter((part) => part !== undefined)
    .join('.');

/** Returns the file that called the function that calls this: a path in plain Node.js, a path or URL under vitest. */
export function callingFile(): string {
  const caller = getCallSites(3, { sourceMap: false })[2]?.scriptName ?? '';
  return caller.startsWith('file:') ? fileURLToPath(caller) : caller;
}

/** The type check also finds a missing phase, but reports it as a dozen errors that don't name it. */
function requirePhases(name: string, plan: Partial<Record<(typeof REQUIRED_PHASES)[number], unknown>>): void {
  const missing = REQUIRED_PHASES.filter((phase) => typeof plan[phase] !== 'function');
  if (missing.length === 0) return;
  const names = missing.map((phase) => `\`${phase}\``).join(', ');
  throw usage(
    `drill ${name}: ${missing.length === 1 ? `phase ${names} is` : `phases ${names} are`} missing`,
    'Add a function for each missing phase to the drill definition. docs/guides/6-your-own-scenario.md has an example of each phase.',
  );
}

function validate(name: string, plan: AnyPlan): void {
  const { topology, objectives, variant, tags, runsAlone } = plan;
  const hint = `Correct the definition of the drill "${name}".`;
  if (typeof topology !== 'object')
    throw usage(
      `drill ${name}: \`topology\` is missing`,
      'In the options of `drill()`, set the number of nodes, e.g. `topology: { managers: 1, workers: 2 }`, and list the images of your services in `images`. If your code contains `const shop = await stack(…)` or `composeProject(…)`, add `topology: shop.topology, images: shop.images` instead.',
    );
  if (typeof objectives !== 'object')
    throw usage(
      `drill ${name}: \`objectives\` is missing`,
      'Add `objectives` to the object that you pass to `drill()`, e.g. `objectives: { rto: minutes(5), rpo: minutes(5) }`, or `objectives: {}` for none.',
    );
  const { managers, workers } = topology;
  // The variant of a backup job drill is generated, and may name a restore target in any script.
  if (plan.kind !== 'backup-job' && variant !== undefined && !/^[a-z0-9-]+$/.test(variant))
    throw usage(`\`variant\` may contain only lower-case letters, digits and "-", got "${variant}"`, hint);
  if (!isWithin(managers, 1, MOST_MANAGERS))
    throw usage(
      `expected 1 to ${MOST_MANAGERS} managers, got ${managers}`,
      `In the drill "${name}", change the number of managers in \`topology\`.`,
    );
  if (!isWithin(workers, 0, MOST_WORKERS))
    throw usage(
      `expected 0 to ${MOST_WORKERS} workers, got ${workers}`,
      `In the drill "${name}", change the number of workers in \`topology\`.`,
    );
  for (const version of engineVersionsOf(plan))
    if (!isEngineVersion(version))
      throw usage(`expected ${EXPECTED_VERSION} as a string, got ${JSON.stringify(version)}`, hint);
  if (tags?.some((tag) => !TAGS.includes(tag)))
    throw usage(`expected tags (any of ${TAGS.join(', ')}), got [${tags.join(', ')}]`, hint);
  if (runsAlone !== undefined && (typeof runsAlone !== 'string' || runsAlone.trim() === ''))
    throw usage(
      `\`runsAlone\` must be a text that explains why no other drill may run at the same time, got "${runsAlone}"`,
      hint,
    );
  for (const [objective, value] of Object.entries(objectives))
    if (!(value > 0))
      throw usage(`expected an ${objective.toUpperCase()} above 0 seconds, got ${value}`, hint);
}

const isWithin = (value: number, least: number, most: number): boolean =>
  Number.isInteger(value) && value >= least && value <= most;

/** What the files imported so far have declared. Declaring a drill runs it only if a runner has subscribed. */
const declared: Drill[] = [];
let notify: (drill: Drill) => void = () => {};

/** Returns every drill declared in this process, in the order of their files' import. */
export const declaredDrills = (): readonly Drill[] => declared;

/** Calls `subscriber` with each drill that is declared from now on. */
export function onDrillDeclared(subscriber: (drill: Drill) => void): void {
  notify = subscriber;
}
