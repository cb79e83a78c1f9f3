// What the plan says of the backup: which one it is, how old, and what drills have found in it.
import { contentsFile, readContents, type Remembered } from '../../../pipeline/verify/trends/remembered.ts';
import { collectDrills } from '../../../records/history/drill-history.ts';
import { readHistory } from '../../../records/history/history.ts';
import { type Occurrence, readReport } from '../../../records/history/past-run.ts';
import { formatRoughly } from '../../../support/size.ts';
import { formatDate } from '../../../sources/wording.ts';
import { formatAge, formatSeconds } from '../../../support/clock.ts';
import { count } from '../../../support/count.ts';
import { reasonOf } from '../../../support/errors.ts';
import { describeBackup, type Job } from './job.ts';
import { note, ok, type Row } from './row.ts';
import type { Contents } from '../../../model/contents.ts';
import { ownWordsOf } from '../../../project/compose/own-words.ts';

const ageOf = (time: Date | string): number => (Date.now() - Number(new Date(time))) / 1000;

export function describeFound({ found, drill }: Job): Row[] {
  const { stored, swarm, externals } = found;
  return [
    ...[...new Set(stored.map(({ store }) => store.name))].map((name) =>
      ok('backup source', `${name} can be read`),
    ),
    ...stored.map((one) => {
      const { changedAt, bytes, doubts } = one.item;
      const isOld = found.at === undefined && ageOf(changedAt) > (drill.rpo ?? Infinity);
      const said = [
        `${describeBackup(one)}, ${formatAge(ageOf(changedAt))} old, ${formatRoughly(bytes)}`,
        ...doubts,
        ...(isOld ? ['that is older than `rpo` allows'] : []),
      ];
      return (said.length > 1 ? note : ok)(one.target.name, said.join('; '));
    }),
    ...(swarm
      ? [
          ok(
            'swarm',
            `${swarm.item.path}, ${formatAge(ageOf(swarm.manifest.createdAt))} old; its key opens it`,
          ),
        ]
      : []),
    ...(externals.length > 0
      ? [ok('external secrets and configs', `${count(externals.length, 'value')} can be read`)]
      : []),
  ];
}

/** Never fails: a restore must not depend on the reports. @param reports the directory of all runs */
export const describeDrills = (job: Job, reports: string): Promise<Row[]> =>
  readDrills(job, reports).catch((error: unknown) => [
    note('last drill', `${reports} can't be read: ${reasonOf(error)}`),
  ]);

async function readDrills({ name, found, stacks }: Job, reports: string): Promise<Row[]> {
  const { last, recoveries = [] } =
    collectDrills(await readHistory(reports), 1).find(({ drill }) => drill === name) ?? {};
  const counted = await readContents(contentsFile(reports, name));
  const timesOf = async (run: Occurrence | undefined): Promise<string[]> =>
    ((run && (await readReport(reports, run)))?.artifacts ?? []).map(({ createdAt }) => createdAt).sort();
  const takeGood = (time: string | undefined): string =>
    time === undefined
      ? `\`swarm-drill run ${name} --last-good\` finds the last good backup.`
      : `The last good backup is from ${formatDate(new Date(time))}: add --at ${time}`;
  const good = (await timesOf(recoveries[0])).at(-1);

  const losses = found.stored.flatMap(({ target, item }) => {
    // A loss that the last drill has found is most likely in a newer backup, too.
    const nights = nightsOf(target.name, counted, stacks).filter(
      ({ takenAt }) => takenAt <= item.changedAt.toISOString(),
    );
    const { losses: lost = [], takenAt = '' } = nights.at(-1) ?? {};
    if (lost.length === 0 || (good !== undefined && good >= takenAt)) return [];
    const what = lost.map((one) => one.name).join(', ');
    const whole = good ?? nights.findLast((night) => !night.losses?.length)?.takenAt;
    return note(
      target.name,
      `a drill found data missing from the backup of ${formatDate(new Date(takenAt))}: ${what}`,
      takeGood(whole),
    );
  });
  if (!last)
    return [
      note(
        'last drill',
        `no report of this drill was found in the directory "${reports}"`,
        'If the reports of your drills are elsewhere, pass their directory with --reports.',
      ),
      ...losses,
    ];

  const { verdict, reason, rta } = last.result;
  const read = await timesOf(last);
  const isSame = found.stored.every(({ item }) => read.includes(item.changedAt.toISOString()));
  const which = isSame ? ', of this backup' : read.length >= found.stored.length ? ', of another backup' : '';
  const when = `${formatAge(ageOf(last.run.startedAt))} ago${which}`;
  return [
    verdict === 'recovered'
      ? ok('last drill', `${when}: recovered in ${formatSeconds(rta ?? 0)}`)
      : note('last drill', `${when}: ${verdict}: ${reason}`, losses.length > 0 ? undefined : takeGood(good)),
    ...losses,
  ];
}

/** Drills remember a folder of the project by the path that it had where they ran. */
function nightsOf(entry: string, counted: Remembered, stacks: Job['stacks']): readonly Contents[] {
  const written = ownWordsOf(stacks)(entry);
  const isSame = (path: string): boolean =>
    written.startsWith('./') && path.slice(1).endsWith(written.slice(1));
  const [shortest = ''] = Object.keys(counted)
    .filter(isSame)
    .sort((a, b) => a.length - b.length);
  return counted[entry] ?? counted[shortest] ?? [];
}
