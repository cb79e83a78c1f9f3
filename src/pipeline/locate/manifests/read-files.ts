// Reads the candidates that belong to one backup. A directory may hold a year of dated manifests.
import type { Manifest } from '../../verify/production/manifest/format.ts';
import { NO_MANIFEST } from '../../verify/production/manifest/lines.ts';
import { readManifest } from '../../verify/production/manifest/read.ts';
import type { Finding } from '../../../model/finding.ts';
import { decideAge, says } from '../../../sources/age.ts';
import { DATE_IN_NAME, FILE_TIME } from '../../../sources/wording.ts';
import { decrypt } from '../../../sources/archives/decrypt.ts';
import { HOUR, readNames } from '../../../support/dates-in-names.ts';
import { DrillError, finding, hintOf, reasonOf } from '../../../support/errors.ts';
import type { Candidate } from './list-files.ts';
import { found } from './wording.ts';

const MAX_FILES = 100;
/** Numbers in host names can look like dates, so files of one series that are this close are all read. */
const SAME_RUN = HOUR / 4;

export interface ReadFile {
  readonly path: string;
  readonly pointName: string;
  /** When the backup that contains it was made, in ms. */
  readonly takenAt: number;
  /** In ms: from the manifest, or from the file if it is unreadable. */
  readonly writtenAt: number;
  readonly manifest?: Manifest;
  readonly problem?: Finding;
}

/** Skips the applications' own files. @param time of the backup, in ms @returns the closest to that time first */
export async function readClosest(candidates: readonly Candidate[], time: number): Promise<ReadFile[]> {
  const distance = ({ writtenAt }: Pick<ReadFile, 'writtenAt'>): number => Math.abs(writtenAt - time);
  const names = readNames(candidates.map(({ file }) => ({ name: file.path, changedAt: file.changedAt })));
  const dated = candidates.map((one, index) => {
    const { changedAt } = one.file;
    const evidence = [...says(DATE_IN_NAME, names[index]?.date), ...says(FILE_TIME, new Date(changedAt))];
    return { ...one, writtenAt: Number(decideAge(evidence, new Date())?.at ?? changedAt) };
  });
  const series = Map.groupBy(dated, ({ point }, index) => `${point.id}\n${names[index]?.series}`);
  const chosen = [...series.values()].flatMap((files) => {
    const closest = Math.min(...files.map(distance));
    return files.filter((one) => distance(one) < closest + SAME_RUN);
  });
  if (chosen.length > MAX_FILES)
    throw finding(
      `the backup has ${chosen.length} files that could be the production manifest, but swarm-drill examines at most ${MAX_FILES}`,
      {
        code: 'manifest-refused',
        hint: 'Set `manifest` in the drill to the path of the right manifest, or to false to use no manifest.',
      },
    );
  const read: ReadFile[] = [];
  for (const { point, prefix, file, takenAt, writtenAt } of chosen) {
    const path = prefix + file.path;
    const where = { path, pointName: point.name, takenAt };
    try {
      const open = async () => decrypt(await point.open(file), { path }, point);
      const manifest = await readManifest(open, `the manifest ${path} in ${point.name}`);
      read.push({ ...where, manifest, writtenAt: Date.parse(manifest.endedAt) });
    } catch (error) {
      if (error instanceof DrillError && error.code === NO_MANIFEST) continue;
      const problem = found('manifest-unreadable', { path, error: reasonOf(error), hint: hintOf(error) });
      read.push({ ...where, writtenAt, problem });
    }
  }
  return read.sort((a, b) => distance(a) - distance(b));
}
