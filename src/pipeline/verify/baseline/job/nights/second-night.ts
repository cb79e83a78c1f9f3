// Whether the newest backup has the data of the job's second night, by the markers that were added, changed and removed before it.
import type { Check } from '../../../../../model/check.ts';
import type { Finding } from '../../../../../model/finding.ts';
import { notChecked, observed, unproven } from '../../../../../model/observation.ts';
import { DrillError } from '../../../../../support/errors.ts';
import { nameOfDatabase } from '../../files/entry.ts';
import type { DataSet } from '../data-set.ts';
import type { Snapshot } from '../snapshot.ts';
import { found } from './wording.ts';

/** The ids of two markers. The second replaces the first. */
export const FIRST_NIGHT = 'first-night';
export const SECOND_NIGHT = 'second-night';

export interface SecondNight {
  readonly data: DataSet;
  readonly before: Snapshot;
  readonly after: Snapshot;
  /** Only what was restored. */
  readonly restored: Snapshot;
  /** The id that was appended to a file of the first night. */
  readonly marker: string;
  /** The restored files that the second run did not write. */
  readonly untouched: readonly { readonly subject: string; readonly path: string }[];
  /** The targets that are plain copies of directories, whose times don't show when the job wrote them. */
  readonly copies: readonly string[];
  /** What the lab could not make a day older. */
  readonly unaged: readonly string[];
}

/** Returns the ids of the markers in each database and mount, by its name. */
export function listMarkers({ mounts, servers }: DataSet, snapshot: Snapshot): Map<string, string[]> {
  const all = new Map<string, string[]>();
  const add = (name: string, ids: readonly string[]): unknown =>
    all.set(name, [...(all.get(name) ?? []), ...ids]);
  for (const { service, databases } of servers) {
    const read = snapshot.servers.get(service.fullName);
    for (const [name, { markers }] of read instanceof DrillError ? [] : (read ?? []))
      add(databases.length > 1 ? `${service.name}/${name}` : service.name, markers);
  }
  for (const { name, source } of mounts)
    for (const { files } of snapshot.copies.filter((copy) => copy.source === source)) {
      add(name, files.markers?.map(({ id }) => id) ?? []);
      for (const [path, { markers }] of files.databases ?? []) add(nameOfDatabase(name, path), markers);
    }
  return all;
}

/** @param night undefined if the job ran only once */
export const secondNightRestored = (night: SecondNight | undefined): Check => ({
  kind: 'second-night',
  name: "the backup has the second night's data",
  ruleFiles: ['pipeline/verify/baseline/job/nights/second-night.ts'],
  required: true,
  covers: [],
  doesNotProve: 'what the job does after weeks, or on another day of the week',
  observe: async () => (night ? judge(night) : notChecked(found('one-night-only'))),
});

function judge({
  data,
  marker,
  untouched,
  unaged,
  copies,
  ...snapshots
}: SecondNight): ReturnType<typeof observed> {
  const [before, after] = [listMarkers(data, snapshots.before), listMarkers(data, snapshots.after)];
  const faults: Finding[] = [];
  const [returning, unmarked]: [string[], string[]] = [[], []];
  let compared = 0;
  // Without any marker, the comparison with the baseline says what is missing.
  for (const [subject, ids] of listMarkers(data, snapshots.restored)) {
    const expected = [SECOND_NIGHT, marker].filter((id) =>
      [before, after].every((one) => one.get(subject)?.includes(id)),
    );
    if (expected.length > 0 && ids.length === 0 && copies.includes(subject)) unmarked.push(subject);
    if (expected.length === 0 || ids.length === 0) continue;
    compared++;
    const missing = expected.filter((id) => !ids.includes(id));
    if (missing.length === expected.length) faults.push(found('first-night-only', { subject }));
    else if (missing.length > 0)
      faults.push(
        found('changes-not-backed-up', { subject, lacks: missing[0] === marker ? 'changed' : 'new' }),
      );
    else if (ids.includes(FIRST_NIGHT)) returning.push(subject);
  }
  const [first] = faults;
  if (first && unaged.length > 0) return unproven(found('not-aged', { unaged, error: first.text }));
  if (!first && untouched.length > 0)
    return unproven(untouched.map((one) => found('not-written-again', one)));
  const warnings = [
    ...(returning.length > 0 ? [found('removed-data-returns', { subjects: returning })] : []),
    ...(unmarked.length > 0 ? [found('second-night-not-seen', { subjects: unmarked })] : []),
  ];
  const findings = warnings.map((one) => ({ ...one, is: 'remark' as const }));
  const [reason] = compared === 0 ? warnings : [];
  return reason ? notChecked(reason, { findings }) : observed({ compared, differences: faults, findings });
}
