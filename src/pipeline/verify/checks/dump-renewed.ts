// Checks that the dump job still writes new dumps. One without a date in it looks new each time that another job copies it.
import { type Finding, readPast } from '../application/findings.ts';
import type { Check, Observation } from '../../../model/check.ts';
import { isPhysical } from '../../../project/drill-file/load-target.ts';
import { isNamedAs } from '../../../sources/copied-file.ts';
import { DUMP_HEADER } from '../../../sources/wording.ts';
import type { StoredTarget } from '../../locate/find-stored.ts';
import { liveFileOf } from '../../locate/live-file.ts';
import { DumpNote, isSameForAWeek, traceDump } from '../../locate/same-dump.ts';
import { type CheckContext, remembering, type RestoredStacks } from './restored.ts';
import { ABOUT_RENEWAL, describeRenewed, found } from './wording/dump-renewed.ts';

/** A backup that the user has chosen may have any age. */
export function dumpsAreRenewed(restored: RestoredStacks, context: CheckContext): Check[] {
  const { stored, at } = restored.found;
  const dumps = stored.filter(isUndatedDump);
  if (dumps.length === 0 || at !== undefined || context.isGivenDump) return [];
  return [
    {
      kind: 'dump-renewed',
      ...ABOUT_RENEWAL,
      required: true,
      covers: [],
      observe: () => judgeDumps(dumps, restored, context),
    },
  ];
}

/** A base backup has its date in its label. A directory for a server's volume is a copy of its files, and no dump. */
function isUndatedDump({ target, item }: StoredTarget): boolean {
  if (target.kind === 'files' || item.datedBy.startsWith(DUMP_HEADER)) return false;
  return target.kind === 'load' ? !isPhysical(target) : !(target.file && item.kind === 'directory');
}

/** No dump job stands between an application and a plain copy of its database file. */
async function isPlainCopy({ target, item: { location, path } }: StoredTarget): Promise<boolean> {
  const live = liveFileOf(target);
  if (!live || !location || !isNamedAs(live, location.file)) return false;
  return live.isCopy(location.point, location.file, path);
}

async function judgeDumps(
  dumps: readonly StoredTarget[],
  restored: RestoredStacks,
  context: CheckContext,
): Promise<Observation> {
  const past = await readPast('/dumps', remembering(restored, context));
  const usual = { ...past.usual };
  const findings: Finding[] = [];
  const changed: string[] = [];
  let compared = 0;
  for (const one of dumps) {
    if (await isPlainCopy(one)) continue;
    const subject = one.target.name;
    const last = DumpNote.safeParse(JSON.parse(usual[subject] ?? 'null')).data;
    const { note, hasChanged } = await traceDump(one, last);
    const { sameSince, takenAt } = note;
    usual[subject] = JSON.stringify(note);
    const thing = `${subject}/idle`;
    if (hasChanged || sameSince < takenAt) compared++;
    // An acceptance ends with the first change: the job may die later.
    if (hasChanged) changed.push(thing);
    if (!isSameForAWeek(note)) continue;
    const unchanged = found('dump-unchanged', { subject, since: dayOf(sameSince), date: dayOf(takenAt) });
    findings.push(past.settle({ ...unchanged, thing, is: 'doubt', number: 1 }));
  }
  return past.conclude({
    findings,
    usual,
    sound: changed,
    compared,
    detail: describeRenewed(findings.length),
    whyNotChecked: [found('no-earlier-dump')],
  });
}

const dayOf = (time: number): string => new Date(time).toISOString().slice(0, 10);
