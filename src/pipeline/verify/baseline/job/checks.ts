// The checks of a backup job drill: one for each database, and one for each mount on each node. They need no lab.
import { isCountable, runsSql } from '../../../../databases/recognise.ts';
import { advised } from '../../../../model/advised-text.ts';
import { DATABASE_RULES } from '../../../../model/check-kinds.ts';
import { type Check, notChecked } from '../../../../model/check.ts';
import { DrillError, reasonOf } from '../../../../support/errors.ts';
import type { Group } from './compare.ts';
import type { DataSet, Mount, Server } from './data-set.ts';
import { declareEmpty, describeFiles, describeRows, listFiles, listNames, select } from './describe.ts';
import { observe } from './observe.ts';
import type { MountCopy, Snapshot } from './snapshot.ts';

export interface Baseline {
  readonly data: DataSet;
  readonly before: Snapshot;
  readonly after: Snapshot;
  readonly restored: Snapshot;
  /** The id of the marker that was written before the job. */
  readonly marker: string;
  /** Whether the application ran before `restored` was read, as it does with a runbook. */
  readonly hasStarted: boolean;
}

export function baselineChecks(baseline: Baseline): Check[] {
  const checks = [
    ...baseline.data.servers.flatMap((server) =>
      server.databases.map((one) => databaseCheck(baseline, server, one)),
    ),
    ...baseline.data.mounts.flatMap((mount) =>
      mount.nodes.flatMap((node) => mountChecks(baseline, mount, node)),
    ),
  ];
  const { copies, servers } = baseline.before;
  const hasData =
    copies.some(({ files }) => !files.isEmpty) ||
    [...servers.values()].some(
      (one) => one instanceof DrillError || [...one.values()].some(({ isEmpty }) => !isEmpty),
    );
  const unproven =
    'there is no file or row to compare: add a `seed`, and check what `restore` declares `empty`';
  return hasData ? checks : [...checks, rowsCheck('the application', async () => ({ unproven }))];
}

/** Returns the ids that were restored in every mount and database that has any marker. `baselineChecks` judges the others. */
export function survivingMarkers({ copies, servers }: Snapshot, ids: readonly string[]): string[] {
  const databases = [...servers.values()].flatMap((one) =>
    one instanceof DrillError ? [] : [...one.values()],
  );
  const marked = [...databases, ...copies.map(({ files }) => files)].filter(
    ({ markers }) => markers.length > 0,
  );
  if (marked.length === 0) return [];
  return ids.filter((id) => marked.every(({ markers }) => markers.some(({ name }) => name === id)));
}

const RULE_FILES = ['pipeline/verify/baseline/job/', ...DATABASE_RULES.digests];

const rowsCheck = (subject: string, observeRows: Check['observe']): Check => ({
  kind: 'baseline-rows',
  ruleFiles: RULE_FILES,
  subject,
  name: `${subject}: data matches the baseline`,
  required: true,
  covers: ['database rows'],
  doesNotProve:
    'rows that changed during the backup job, accounts and privileges, or that there are no additional rows',
  observe: observeRows,
});

function databaseCheck(
  baseline: Baseline,
  { service, databases }: Server,
  { name, hasTarget }: Server['databases'][number],
): Check {
  const { marker, hasStarted } = baseline;
  const key = databases.length > 1 ? `${service.name}/${name}` : service.name;
  const label = name === '' ? `the data of ${service.name}` : `database ${name}`;
  const describeLoss = (groups: readonly Group[]): string => {
    const lost = [...select(groups, 'row', 'missing'), ...select(groups, 'table', 'missing')];
    const tables = listNames([...new Set(lost.map((one) => one.name))]);
    const advice = hasTarget
      ? 'The backup has none of its rows: check that the job dumps this database, and that no pipe hides a failure (`set -o pipefail`)'
      : `Add it to the backup job and to ${hasStarted ? 'the runbook' : '`restore`'}. ${declareEmpty(key)}`;
    return advised(`${label} was not restored${tables && ` (tables: ${tables})`}`, advice);
  };
  return rowsCheck(key, async () => {
    // Such a server gets no marker.
    if (!runsSql(service) && !hasTarget && !hasStarted)
      return { compared: 1, differences: [describeLoss([])], detail: describeLoss([]) };
    if (!isCountable(service))
      return notChecked('swarm-drill cannot read the data of this server: query it in `expect`');
    const [before, after, restored] = [baseline.before, baseline.after, baseline.restored].map(
      ({ servers }) => servers.get(service.fullName),
    );
    if (before instanceof DrillError || after instanceof DrillError)
      return {
        unproven: `the baseline could not be read: ${reasonOf(before instanceof DrillError ? before : after)}`,
      };
    if (restored instanceof DrillError) throw restored;
    return observe({
      name: key,
      before: before?.get(name),
      after: after?.get(name),
      restored: [restored?.get(name) ?? []].flat(),
      unit: name === '' ? 'key' : 'row',
      hasTarget,
      hasStarted,
      isMarker: (one) => one.name === marker,
      describe: (groups) => describeRows(groups, label),
      describeLoss,
    });
  });
}

function mountChecks(baseline: Baseline, mount: Mount, node: string): Check[] {
  const { marker, hasStarted } = baseline;
  const { name, hasTarget } = mount;
  const copiesIn = ({ copies }: Snapshot): MountCopy[] =>
    copies.filter(({ source }) => source === mount.source);
  const [before, after] = [baseline.before, baseline.after].map((one) =>
    copiesIn(one).find((copy) => copy.node === node),
  );
  const restored = copiesIn(baseline.restored);
  const where = mount.nodes.length > 1 ? ` on ${node}` : '';
  const label = `${mount.kind === 'bind' ? 'bind mount' : 'volume'} ${name}`;
  const files: Check = {
    kind: 'baseline-files',
    ruleFiles: RULE_FILES,
    subject: name + where,
    name: `${name}${where}: files match the baseline`,
    required: true,
    covers: ['volume contents'],
    doesNotProve:
      'files that changed during the backup job, timestamps and extended attributes, or that there are no additional files',
    observe: () =>
      observe({
        name: name + where,
        before: before?.files,
        after: after?.files,
        restored: restored.map((copy) => copy.files),
        unit: 'file',
        hasTarget,
        hasStarted,
        isMarker: (one) => one.name === marker && one.key === node,
        describe: (groups) => describeFiles(groups, label + where, name),
        describeLoss(groups) {
          const lost = listFiles(select(groups, 'file', 'missing'), 'missing');
          return advised(
            `${label} on ${node} was not restored${lost && ` (files: ${lost})`}`,
            adviceFor(mount, node, baseline),
          );
        },
      }),
  };
  const databases = [...(before?.databases.keys() ?? [])].sort().map((path) => {
    const file = path === '.' ? name : `${name}/${path}`;
    return rowsCheck(file + where, () =>
      observe({
        name: file + where,
        before: before?.databases.get(path),
        after: after?.databases.get(path),
        restored: restored.flatMap((copy) => copy.databases.get(path) ?? []),
        unit: 'row',
        hasTarget,
        hasStarted,
        isMarker: () => false,
        describe: (groups) => describeRows(groups, `database ${file}`),
        describeLoss: () =>
          advised(`database ${file}${where} was not restored`, 'Check that the backup job includes it'),
      }),
    );
  });
  return [files, ...databases];
}

function adviceFor({ name, kind, nodes, hasTarget }: Mount, node: string, { hasStarted }: Baseline): string {
  if (!hasTarget) {
    const project = kind === 'bind' ? '. If it is configuration, mount it read-only' : '';
    return `Add it to the backup job and to ${hasStarted ? 'the runbook' : '`restore`'}. ${declareEmpty(name)}${project}`;
  }
  return nodes.length > 1
    ? `Each of ${nodes.join(', ')} has its own copy: pin the service to one node, or back up and restore every copy`
    : `Check that the backup job reads it on ${node}, including hidden files, and that its path in \`restore\` is right`;
}
