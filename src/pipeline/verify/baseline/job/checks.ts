// The checks of a backup job drill: one for each database, and one for each mount on each node. They need no lab.
import type { Reading } from '../../../../databases/common/reading.ts';
import { isCountable, runsSql } from '../../../../databases/recognise.ts';
import type { Aspect } from '../../../../model/aspect.ts';
import { COMPARISON_RULES } from '../../../../model/check-kinds.ts';
import type { Check } from '../../../../model/check.ts';
import type { Finding } from '../../../../model/finding.ts';
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import { describePosition } from '../../../../project/compose/names.ts';
import { notChecked, observed, unproven } from '../../../../model/observation.ts';
import { DrillError, reasonOf } from '../../../../support/errors.ts';
import type { Policy } from '../compare/aspects.ts';
import { databaseSubject, type Subject } from '../compare/subject.ts';
import { found } from '../compare/wording.ts';
import { describeFiles, notRestored } from '../files/describe-files.ts';
import { nameOfDatabase } from '../files/entry.ts';
import { itemsOf } from '../files/entry-items.ts';
import type { FileManifest } from '../files/manifest.ts';
import { labelOf } from '../stack/data-mounts.ts';
import { found as foundOfData } from '../stack/wording/data.ts';
import type { DataSet, Mount, Server } from './data-set.ts';
import { type JobSubject, observe, type Version } from './observe.ts';
import type { Turn } from './rewrites/rewrites.ts';
import type { Snapshot } from './snapshot.ts';
import { found as foundOfFailure } from './wording.ts';

export interface Baseline {
  readonly data: DataSet;
  readonly before: Snapshot;
  readonly after: Snapshot;
  readonly restored: Snapshot;
  /** Before the fixtures were loaded. Default: everything is a fixture. */
  readonly unseeded?: Snapshot | undefined;
  /** The id of the marker that was written before the job. */
  readonly marker: string;
  /** Whether the application ran before `restored` was read, as it does with a runbook. */
  readonly hasStarted: boolean;
  /** Set if the same data is read twice. */
  readonly turn?: Turn | undefined;
  /** What the drill lets the application rewrite. */
  readonly rewrites?: readonly string[] | undefined;
  /** Set if `restored` is data that nothing has restored. */
  readonly survivors?: Survivors;
  /** Where the steps of the job ran. A script has no service. */
  readonly jobPlaces?: readonly JobPlace[];
  readonly loses?: readonly Aspect[] | undefined;
  /** Returns what the lab's own copy of the backup does not preserve of a mount, or of a path in it. */
  readonly dropped?: (source: string, path?: string) => readonly Aspect[];
}

export interface JobPlace {
  readonly node: string;
  readonly service?: ServiceFacts;
}

export interface Survivors {
  /** The id of the last marker before the disaster. */
  readonly lastMarker: string;
  /** Whether the failure is known to have changed the subject of a check. */
  readonly isDamaged: (subject: string) => boolean;
}

/** Compares data that has to be as it was. The state after the job is the baseline here, since a job may delete what it has saved. */
export const survivorChecks = (
  baseline: Omit<Baseline, 'hasStarted'> & Required<Pick<Baseline, 'survivors'>>,
): Check[] => listChecks({ ...baseline, before: baseline.after, after: baseline.before, hasStarted: true });

const survivalOf = ({ survivors }: Baseline, subject: string): JobSubject['survived'] =>
  survivors && (survivors.isDamaged(subject) ? 'damaged' : 'untouched');

const listChecks = (baseline: Baseline): Check[] => [
  ...baseline.data.servers.flatMap((server) =>
    server.databases.map((one) => databaseCheck(baseline, server, one)),
  ),
  ...baseline.data.mounts.flatMap((mount) =>
    mount.nodes.flatMap((node) => mountChecks(baseline, mount, node)),
  ),
];

export function baselineChecks(baseline: Baseline): Check[] {
  const checks = listChecks(baseline);
  const { copies, servers } = baseline.before;
  const hasData =
    copies.some(({ files }) => files.entries > 1 || files.markers?.length) ||
    [...servers.values()].some(
      (one) => one instanceof DrillError || [...one.values()].some(({ items }) => items.length > 0),
    );
  return hasData
    ? checks
    : [...checks, rowsCheck('the application', async () => unproven(foundOfData('no-data-to-compare')))];
}

/** Returns the ids that were restored in every mount and database that has any marker. `baselineChecks` judges the others. */
export function survivingMarkers({ copies, servers }: Snapshot, ids: readonly string[]): string[] {
  const marked = [
    ...[...servers.values()].flatMap((one) =>
      one instanceof DrillError ? [] : [...one.values()].map(({ markers }) => markers),
    ),
    ...copies.map(({ files }) => files.markers?.map(({ id }) => id) ?? []),
  ].filter((markers) => markers.length > 0);
  return marked.length === 0 ? [] : ids.filter((id) => marked.every((markers) => markers.includes(id)));
}

const OWN_RULES = ['pipeline/verify/baseline/job/', 'pipeline/verify/baseline/job/rewrites/'];

const declareEmpty = (key: string): string =>
  `If it needs no backup, add \`${key}: { empty: <reason> }\` to \`restore\``;

const addToJob = (key: string, { hasStarted }: Baseline): string =>
  `Add it to the backup job and to ${hasStarted ? 'the runbook' : '`restore`'}. ${declareEmpty(key)}`;

/** The application keeps running during the job, so the backup may have more than the baseline. */
const policyOf = ({ loses }: Baseline): Policy => ({ loses, toleratesExtra: true });

/** Adds what the drill knows about the job and the disaster. @param path as `rewrites` names the subject */
const inJob = (baseline: Baseline, subject: Subject, path: string) => ({
  ...subject,
  path,
  hasStarted: baseline.hasStarted,
  turn: baseline.turn,
  rewrites: baseline.rewrites ?? [],
  survived: survivalOf(baseline, subject.name),
  policy: policyOf(baseline),
});

const rowsCheck = (subject: string, observeRows: Check['observe']): Check => ({
  kind: 'baseline-rows',
  ruleFiles: [...OWN_RULES, ...COMPARISON_RULES.databases],
  subject,
  name: `${subject}: data matches the baseline`,
  required: true,
  covers: ['database rows'],
  doesNotProve: 'rows that changed during the backup job, or that there are no additional rows',
  observe: observeRows,
});

function versionsOfDatabase(
  baseline: Baseline,
  [unseeded, before, after, ...restored]: readonly (Reading | undefined)[],
): Pick<JobSubject, 'unseeded' | 'before' | 'after' | 'restored'> {
  const toVersion = ({ items, markers, error, bytes }: Reading): Version => ({
    items: () => [items],
    error,
    bytes,
    hasMarker: markers.includes(baseline.marker),
    hasAnyMarker: markers.length > 0,
    isCurrent: markers.some((id) => id === baseline.survivors?.lastMarker),
  });
  return {
    unseeded: unseeded && toVersion(unseeded),
    before: before && toVersion(before),
    after: after && toVersion(after),
    restored: restored.flatMap((one) => (one ? toVersion(one) : [])),
  };
}

function databaseCheck(
  baseline: Baseline,
  { service, databases }: Server,
  { name, hasTarget }: Server['databases'][number],
): Check {
  const key = databases.length > 1 ? `${service.name}/${name}` : service.name;
  const label = name === '' ? `the data of ${service.name}` : `database ${name}`;
  const advice = hasTarget
    ? 'The backup has none of its rows: check that the job dumps this database, and that no pipe hides a failure (`set -o pipefail`)'
    : addToJob(key, baseline);
  return rowsCheck(key, async () => {
    // Such a server gets no marker.
    if (!runsSql(service) && !hasTarget && !baseline.hasStarted) {
      const loss = found('database-not-restored', { database: label, advice, names: [], total: 0 });
      return observed({ compared: 1, differences: [loss], detail: loss });
    }
    if (!isCountable(service)) return notChecked(foundOfData('server-unreadable'));
    const [unseeded, before, after, restored] = [
      baseline.unseeded,
      baseline.before,
      baseline.after,
      baseline.restored,
    ].map((one) => one?.servers.get(service.fullName));
    if (before instanceof DrillError || after instanceof DrillError)
      return unproven(
        found('baseline-unreadable', { error: reasonOf(before instanceof DrillError ? before : after) }),
      );
    if (restored instanceof DrillError) throw restored;
    const readings = [unseeded, before, after, restored].map((one) =>
      one instanceof DrillError ? undefined : one?.get(name),
    );
    const subject = databaseSubject({ name: key, label, unit: name === '' ? 'key' : 'row' }, advice);
    return observe({
      ...inJob(baseline, subject, key),
      ...versionsOfDatabase(baseline, readings),
      hasTarget,
    });
  });
}

function mountChecks(baseline: Baseline, mount: Mount, node: string): Check[] {
  const { marker, dropped } = baseline;
  const { name, source, hasTarget } = mount;
  const [unseeded, before, after] = [baseline.unseeded, baseline.before, baseline.after].map(
    (one) => one?.copies.find((copy) => copy.source === source && copy.node === node)?.files,
  );
  const restored = baseline.restored.copies
    .filter((copy) => copy.source === source)
    .map(({ files }) => files);
  const where = mount.nodes.length > 1 ? ` on ${node}` : '';
  const label = labelOf(mount);
  const toVersion = (files: FileManifest): Version => ({
    items: () => itemsOf(files),
    digest: files.sha256,
    hasMarker: files.markers?.some((one) => one.id === marker && one.node === node) ?? false,
    hasAnyMarker: Boolean(files.markers?.length),
    isCurrent:
      files.markers?.some((one) => one.id === baseline.survivors?.lastMarker && one.node === node) ?? false,
  });
  const subject: Subject = {
    name: name + where,
    label,
    unit: 'file',
    describe: (tally) =>
      describeFiles(tally, { mount: label + where, ifUnneeded: (path) => declareEmpty(`${name}/${path}`) }),
    describeLoss: (tally) =>
      findJobElsewhere(mount, node, baseline) ??
      notRestored(tally, `${label} on ${node}`, adviceFor(mount, node, baseline)),
  };
  const files: Check = {
    kind: 'baseline-files',
    ruleFiles: [...OWN_RULES, ...COMPARISON_RULES.files],
    subject: name + where,
    name: `${name}${where}: files match the baseline`,
    required: true,
    covers: ['volume contents'],
    doesNotProve:
      'files that changed during the backup job, timestamps, or that there are no additional files',
    observe: () =>
      observe({
        ...inJob(baseline, subject, name),
        unseeded: unseeded && toVersion(unseeded),
        before: before && toVersion(before),
        after: after && toVersion(after),
        restored: restored.map(toVersion),
        hasTarget,
        policy: { ...policyOf(baseline), dropped: (path) => dropped?.(source, path) ?? [] },
      }),
  };
  const databases = [...(before?.databases?.keys() ?? [])].map((path) => {
    const file = nameOfDatabase(name, path);
    const readings = [unseeded, before, after, ...restored].map((one) => one?.databases?.get(path));
    const database = databaseSubject({ name: file + where, label: `database ${file}${where}` }, undefined);
    return rowsCheck(file + where, () =>
      observe({ ...inJob(baseline, database, file), ...versionsOfDatabase(baseline, readings), hasTarget }),
    );
  });
  return [files, ...databases];
}

function findJobElsewhere(mount: Mount, node: string, { jobPlaces = [] }: Baseline): Finding | undefined {
  const [first] = jobPlaces;
  if (!first || !mount.hasTarget || jobPlaces.some((one) => one.node === node)) return undefined;
  const { service } = first;
  return foundOfFailure('job-on-other-node', {
    mount: labelOf(mount),
    node,
    jobNode: first.node,
    ...(service && { service: service.name, at: describePosition(service.position) }),
  });
}

function adviceFor({ name, place, nodes, hasTarget }: Mount, node: string, baseline: Baseline): string {
  if (!hasTarget)
    return (
      addToJob(name, baseline) + (place.kind === 'bind' ? '. If it is configuration, mount it read-only' : '')
    );
  return nodes.length > 1
    ? `Each of ${nodes.join(', ')} has its own copy: pin the service to one node, or back up and restore every copy`
    : `Check that the backup job reads it on ${node}, including hidden files, and that its path in \`restore\` is right`;
}
