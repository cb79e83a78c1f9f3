// What the plan says of earlier drills: the last verdict, and the losses that they have found in the backup.
import { underTargetNames } from '../../pipeline/verify/checks/other-checkout.ts';
import { shownName } from '../../pipeline/verify/trends/directory-names.ts';
import { contentsFile, readContents } from '../../pipeline/verify/trends/remembered.ts';
import { collectDrills } from '../../records/history/drill-history.ts';
import { readHistory } from '../../records/history/history.ts';
import { type Occurrence, readReport } from '../../records/history/past-run.ts';
import { ageOf } from '../../restorer/plan/backup.ts';
import type { RestoreRequest } from '../../restorer/plan/request.ts';
import { note, ok, type Row } from '../../restorer/plan/row.ts';
import { formatDate } from '../../sources/wording.ts';
import { formatAge, formatSeconds } from '../../support/clock.ts';
import { reasonOf } from '../../support/errors.ts';
import { recallDirectories } from '../../support/redaction/kept-directories.ts';

/** Never fails: a restore must not depend on the reports. @param reports the directory of all runs */
export const describeDrills = (request: RestoreRequest, reports: string): Promise<Row[]> =>
  readDrills(request, reports).catch((error: unknown) => [
    note('last drill', `${reports} can't be read: ${reasonOf(error)}`),
  ]);

async function readDrills({ name, found, stacks }: RestoreRequest, reports: string): Promise<Row[]> {
  await recallDirectories();
  const { last, recoveries = [] } =
    collectDrills(await readHistory(reports), 1).find(({ drill }) => drill === name) ?? {};
  const counted = underTargetNames(await readContents(contentsFile(reports, name)), found.stored, stacks);
  const timesOf = async (run: Occurrence | undefined): Promise<string[]> =>
    ((run && (await readReport(reports, run)))?.artifacts ?? []).map(({ createdAt }) => createdAt).sort();
  const takeGood = (time: string | undefined): string =>
    time === undefined
      ? `\`swarm-drill run ${name} --last-good\` finds the last good backup.`
      : `The last good backup is from ${formatDate(new Date(time))}: add --at ${time}`;
  const good = (await timesOf(recoveries[0])).at(-1);

  const losses = found.stored.flatMap(({ target, item }) => {
    // A loss that the last drill has found is most likely in a newer backup, too.
    const nights = (counted[target.name] ?? []).filter(
      ({ takenAt }) => takenAt <= item.changedAt.toISOString(),
    );
    const { losses: lost = [], takenAt = '' } = nights.at(-1) ?? {};
    if (lost.length === 0 || (good !== undefined && good >= takenAt)) return [];
    const what = lost.map((one) => shownName({ of: target.name, kind: one.kind }, one.name)).join(', ');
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
