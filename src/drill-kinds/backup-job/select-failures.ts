// Turns the field `disaster` into the drills of a file, before any node starts.
import type { Objectives } from '../../drill/conditions.ts';
import { toDrillFile } from '../../drill/file-name.ts';
import type { SkippedFailure } from '../../model/failure.ts';
import {
  type Accident,
  type DisasterEntry,
  FAILURE_NAMES,
  type FailureName,
} from '../../project/drill-file/failure-fields.ts';
import { findService } from '../../project/mounts/lookup.ts';
import { usage } from '../../support/errors.ts';
import { nearestName } from '../../support/nearest-name.ts';
import { objectivesOf } from '../../pipeline/plan/conditions.ts';
import { type Applicable, CASES, type FailureCase } from './applicable.ts';
import { accident } from './failures/accident.ts';
import type { Failure } from './failures/failure.ts';
import { groupsOf } from './layout.ts';
import { nameCases } from './name-cases.ts';
import type { JobDrill } from './read-job.ts';

export interface PlannedFailure extends FailureCase {
  /** As in `disaster`. */
  readonly name: string;
  /** The suffix of the drill's name, as in `shop.power-cut`. Undefined for the drill that has the name of its file. */
  readonly variant: string | undefined;
  /** The variant that 0.5.0 used, if it differs. */
  readonly releasedVariant?: string | undefined;
  /** The RTO and RPO of this failure, which override those of the drill file. */
  readonly objectives: Objectives;
  /** How people recognise it, if the drill file says so. */
  readonly symptom?: string | undefined;
  /** Whether the recovery is the user's own code. */
  readonly isOwnRecovery?: true;
}

/** The functions of a drill in TypeScript. */
export interface OwnFailure {
  readonly disaster?: Failure['disaster'] | undefined;
  readonly recover?: Failure['recover'] | undefined;
}

export interface Selected {
  readonly failures: readonly PlannedFailure[];
  /** The failures that the file skips, and those of `all` that don't apply to the application. */
  readonly skipped: readonly SkippedFailure[];
}

type Entry = Exclude<DisasterEntry, string>;

const restoreEverything: Failure['recover'] = (app) => app.restore();
const isAccident = (entry: Entry): entry is Entry & Accident => entry.command !== undefined;
const isNamed = (name: string): name is FailureName => FAILURE_NAMES.some((one) => one === name);
export const hasCases = (found: Applicable): found is readonly FailureCase[] => Array.isArray(found);

/**
 * A failure that is listed in addition to `all` runs once, with the objectives of its own entry.
 * @throws DrillError `usage` for a name that is unknown or does not apply
 */
export function selectFailures(drill: JobDrill, { disaster, recover }: OwnFailure): Selected {
  if (disaster) {
    const failure = { disaster, recover: recover ?? restoreEverything };
    const label = drill.read.drill.title ?? toDrillFile(drill.read.file).name;
    return {
      failures: [{ name: 'own', variant: undefined, label, failure, objectives: {}, isOwnRecovery: true }],
      skipped: [],
    };
  }
  const { failures, skipped } = selectNamed(drill);
  if (!recover) return { failures, skipped };
  if (new Set(failures.map(({ name }) => name)).size > 1)
    throw usage(
      '`recover` needs exactly one failure in `disaster`',
      'Put each failure with a recovery of its own in a file of its own.',
    );
  return {
    failures: failures.map((one) => ({ ...one, failure: { ...one.failure, recover }, isOwnRecovery: true })),
    skipped,
  };
}

function selectNamed(drill: JobDrill): Selected {
  const entries = [drill.read.drill.disaster ?? 'total-loss']
    .flat()
    .map((one): Entry => (typeof one === 'string' ? { name: one } : one));
  requireDistinct(entries);
  const all = entries.find((one) => one.name === 'all' && !isAccident(one));
  const named = entries.filter((one) => one !== all && one.skip === undefined);
  const implied = all ? FAILURE_NAMES.filter((name) => !entries.some((one) => one.name === name)) : [];
  const failures = [
    ...implied.flatMap((name) => (hasCases(CASES[name](drill)) ? planNamed(drill, { ...all, name }) : [])),
    ...named.flatMap((one) => (isAccident(one) ? planAccident(drill, one) : planNamed(drill, one))),
  ];
  const skipped = implied.flatMap((name) => {
    const found = CASES[name](drill);
    return hasCases(found) ? [] : { name, ...found };
  });
  const chosen = entries.flatMap((one) => (one.skip === undefined ? [] : toSkipped(drill, one, one.skip)));
  if (failures.length === 0 || all?.skip !== undefined)
    throw usage('disaster: every failure is skipped', 'Add `all`, or the name of a failure, without `skip`.');
  return {
    failures: failures.toSorted((a, b) => Number(b.variant === undefined) - Number(a.variant === undefined)),
    skipped: [...chosen, ...skipped],
  };
}

function toSkipped(drill: JobDrill, entry: Entry, reason: string): SkippedFailure {
  const { name } = entry;
  if (name !== 'all' && !isNamed(name) && !isAccident(entry)) throw refuse(drill, name, undefined);
  return { name, reason: `the drill file skips it: ${reason}` };
}

function requireDistinct(entries: readonly Entry[]): void {
  const twice = entries.find(({ name }, index) => entries.findIndex((one) => one.name === name) < index);
  if (twice)
    throw usage(`disaster: "${twice.name}" is listed twice`, 'Remove or rename one of the two entries.');
}

function planNamed(drill: JobDrill, entry: Entry): PlannedFailure[] {
  const { name } = entry;
  const found = isNamed(name) ? CASES[name](drill) : undefined;
  if (!found || !hasCases(found)) throw refuse(drill, name, found);
  const names = nameCases(found.flatMap(({ of }) => of ?? []));
  return found.map((one, index) => {
    const { part, releasedPart } = names[index] ?? {};
    return {
      ...one,
      name,
      variant: name === 'total-loss' ? undefined : [name, part ?? []].flat().join('.'),
      releasedVariant: releasedPart && `${name}.${releasedPart}`,
      objectives: objectivesOf(entry),
      symptom: entry.symptom,
    };
  });
}

function refuse(drill: JobDrill, name: string, why: Omit<SkippedFailure, 'name'> | undefined): Error {
  const applying = FAILURE_NAMES.filter((one) => hasCases(CASES[one](drill)));
  const meant = why ? undefined : nearestName(name, ['all', ...FAILURE_NAMES]);
  return usage(
    why
      ? `disaster: ${name} does not apply, because ${why.reason}`
      : `disaster: there is no failure named "${name}"`,
    [
      ...(meant ? [`Did you mean "${meant}"?`] : []),
      ...(why?.line ? [`To make it apply, set \`${why.line}\` in the drill.`] : []),
      `These apply to this application: ${applying.join(', ')}. \`all\` selects them.`,
    ].join(' '),
  );
}

function planAccident({ read, layout }: JobDrill, entry: Entry & Accident): PlannedFailure {
  const { name } = entry;
  if (name === 'all' || isNamed(name))
    throw usage(
      `disaster: "${name}" is the name of a built-in failure, so it can't have a \`command\``,
      'Give your own accident another name.',
    );
  findService(entry.in, read.stacks, 'disaster.in');
  groupsOf(layout, [entry.restore].flat(), 'disaster.restore');
  return {
    name,
    variant: name,
    label: name,
    failure: accident(entry),
    objectives: objectivesOf(entry),
    symptom: entry.symptom,
  };
}
