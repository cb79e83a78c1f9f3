// How much of a backup drills have restored so far, and how long all of it would take.
import { type Amount, type PartFact, RECENT_DAYS } from '../../../../model/part.ts';
import { formatSeconds, roundToThousandths } from '../../../../support/clock.ts';
import { count } from '../../../../support/count.ts';
import { shownDirectory } from '../../../../support/redaction/directory-name.ts';
import { formatSize } from '../../../../support/size.ts';
import { ALL, folderOf } from '../count-files.ts';
import type { Choice, ListedFile } from './choose.ts';
import { keysIn, type Night, type Turns } from './memory.ts';

/** Further ones are added up. */
const NAMED_FOLDERS = 10;

const amountOf = (files: readonly ListedFile[]): Amount => ({
  files: files.length,
  bytes: files.reduce((sum, { bytes }) => sum + bytes, 0),
});

/** @param turns with this drill's night, if its part has come back */
export function measureProgress({ files, chosen }: Choice, turns: Turns): Omit<PartFact, 'of' | 'estimate'> {
  const since = Date.parse(turns.at) - RECENT_DAYS * 86_400_000;
  const isRecent = new Map<string, boolean>();
  for (const { at, keys } of turns.nights) {
    const isThen = Date.parse(at) >= since;
    for (const key of keysIn(keys)) isRecent.set(key, isThen);
  }
  const folders = new Map<string, { files: number; bytes: number; isWhole: boolean }>();
  for (const { path, key, bytes } of files) {
    const name = folderOf(path);
    const folder = folders.get(name) ?? { files: 0, bytes: 0, isWhole: true };
    folders.set(
      name,
      isRecent.has(key)
        ? { ...folder, isWhole: false }
        : { ...folder, files: folder.files + 1, bytes: folder.bytes + bytes },
    );
  }
  const never = [...folders]
    .flatMap(([folder, amount]) => (amount.files === 0 ? [] : { folder, ...amount }))
    .sort((a, b) => b.bytes - a.bytes);
  const rest = never.splice(NAMED_FOLDERS);
  for (const one of never) one.folder = shownDirectory(one.folder);
  const sum = (field: keyof Amount): number => rest.reduce((all, one) => all + one[field], 0);
  if (rest.length > 0) never.push({ folder: ALL, files: sum('files'), bytes: sum('bytes'), isWhole: false });
  return {
    all: amountOf(files),
    restored: amountOf(turns.failed === undefined ? [...chosen] : []),
    recent: amountOf(files.filter(({ key }) => isRecent.get(key))),
    never,
  };
}

/** To create a file takes about as long as to write so many bytes. The more parts were measured, the less this decides. */
const FILE_AS_BYTES = 30_000;
const workOf = ({ files, bytes }: Amount): number => bytes + files * FILE_AS_BYTES;

/** @param startUp seconds that the restore of the smallest file takes; undefined for a tar, which is read whole for any part */
export function estimateWhole(
  all: Amount,
  nights: readonly Night[],
  startUp: number | undefined,
): PartFact['estimate'] {
  if (startUp === undefined)
    return {
      seconds: nights.at(-1)?.seconds ?? 0,
      isLowerBound: true,
      method: 'the whole tar archive was read, but only this part was restored',
    };
  const sum = (value: (night: Night) => number): number =>
    nights.reduce((total, night) => total + value(night), 0);
  const [seconds, bytes] = [sum((one) => one.seconds), sum((one) => one.bytes)];
  return {
    seconds: roundToThousandths(startUp + (seconds * workOf(all)) / sum(workOf)),
    isLowerBound: false,
    method:
      `${formatSeconds(startUp)} to start, and the speed of ${count(nights.length, 'part')} with ${formatSize(bytes)} in ${formatSeconds(seconds)}; ` +
      `each file counts as ${FILE_AS_BYTES / 1000} kB more`,
  };
}
