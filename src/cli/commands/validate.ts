// swarm-drill validate: looks at what drills of stored backups need, in seconds and without a lab.
import { Command } from 'commander';
import type { CheckedNeed, Room } from '../../drill/conditions.ts';
import type { Drill, Plan } from '../../drill/plan.ts';
import { readLastResults } from '../../records/history/drill-history.ts';
import type { Occurrence } from '../../records/history/past-run.ts';
import type { RestoreForecast } from '../../model/restore-forecast.ts';
import { isNamed } from '../../lab/image/images.ts';
import { checkImage } from '../../lab/named/check.ts';
import type { ImageSource } from '../../lab/named/find.ts';
import { findSource, previewChoice } from '../../lab/find-source.ts';
import { formatSeconds } from '../../support/clock.ts';
import { hintOf, reasonOf, shownOutput } from '../../support/errors.ts';
import { checkStores } from '../../drill-kinds/scenario/declared-stores.ts';
import { findRoom } from '../../drill-kinds/stored-backup/room.ts';
import { DEFAULT_REPORTS } from '../../support/project.ts';
import { EXIT } from '../../terminal/exit-codes.ts';
import { requireStartable, selectDrills } from '../../runner/select/drill-files.ts';
import { forecastRestore } from '../../runner/restore-forecast.ts';
import { formatForecast } from '../../terminal/forecast-view.ts';
import { createPalette } from '../../terminal/palette.ts';
import { wrapWords } from '../../terminal/wrap-words.ts';
import { findMistyped, startTypeCheck } from '../../runner/types/type-check.ts';
import { formatFinding } from './doctor.ts';
import { jsonOption, offlineOption, redactOption } from './options.ts';
import { audienceOf } from '../../terminal/audience.ts';
import { endChildrenWithThisProcess } from '../../support/program/children.ts';

const exits = `
Exit codes: 0 nothing is missing, 1 something is missing, 2 some drill files are invalid, 64 all drill files are invalid, or usage error.`;

export const validateSubcommand = new Command('validate')
  .description('check drill files, backups, images and disk space, without running anything')
  .argument('[drill...]', 'names of drills, or paths of their files (default: all)')
  .addOption(offlineOption())
  .addOption(redactOption())
  .addOption(jsonOption('the results'))
  .addHelpText('after', exits)
  .action(async (names: string[], { json }: { readonly json?: true }) => {
    endChildrenWithThisProcess();
    const drills = await selectDrills(names);
    using types = startTypeCheck(drills, () => undefined);
    const mistyped = types.passed.then(
      () => [],
      (error: unknown) => findMistyped(drills, error),
    );
    const choice = await previewChoice();
    await using opened = await findSource(choice);
    const lab = { source: opened?.source, room: await findRoom(async () => choice) };
    const checked = await Promise.all(
      drills.map(async (drill, index) => {
        let backup: unknown;
        const found = await checkDrill(drill, lab, (one) => (backup = one));
        const mistake = found.mistake ?? (await mistyped)[index];
        const restoreForecast =
          drill.plan.isRestorable && !mistake ? await forecastRestore(drill, backup) : undefined;
        return { ...found, restoreForecast, ...(mistake && { mistake }) };
      }),
    );
    requireStartable(checked);
    const history = await readLastResults(DEFAULT_REPORTS).catch(() => undefined);
    const results = checked.map(({ name, needs, mistake, restoreForecast }) => ({
      name,
      needs: mistake
        ? [describeMistake(mistake)]
        : needs.map((need) => withLastTime(need, history?.get(name))),
      restoreForecast,
    }));
    const { show } = audienceOf(process.stdout);
    if (json) console.log(JSON.stringify(results, undefined, 2));
    else
      for (const { name, needs, restoreForecast } of results) {
        console.log(
          [name, ...needs.map((need) => show(formatFinding(need)).replaceAll(/^/gm, '  '))].join('\n'),
        );
        for (const line of restoreForecast
          ? formatForecast(withoutRepeatedAdvice(restoreForecast, needs), createPalette(process.stdout))
          : [])
          console.log(wrapWords(show(line), process.stdout.columns));
        const result = describeResult(needs, restoreForecast);
        if (result !== undefined) console.log(`  result: ${result}`);
      }
    if (checked.some(({ mistake }) => mistake)) process.exitCode = EXIT.inconclusive;
    if (checked.some(({ needs }) => needs.some(({ state }) => state === 'missing')))
      process.exitCode = EXIT.finding;
  });

/** Among lines that say "ok", a failure or a refusal is easy to miss. */
function describeResult(
  needs: readonly CheckedNeed[],
  forecast: RestoreForecast | undefined,
): string | undefined {
  if (needs.some(({ state }) => state === 'missing'))
    return needs.length > 1
      ? 'the drill would fail. Fix each item above that is marked "missing", and then any that is marked "unproven"'
      : undefined;
  if (forecast?.refusals[0])
    return 'the drill can run in the lab, but a real restore of this backup would not start';
  return undefined;
}

const withoutRepeatedAdvice = (
  forecast: RestoreForecast,
  needs: readonly CheckedNeed[],
): RestoreForecast => ({
  ...forecast,
  gaps: forecast.gaps.map(({ fix, ...gap }) =>
    needs.some((need) => need.fix === fix) ? gap : { ...gap, fix },
  ),
});

/** Where a run would get its images, and keep its data. */
interface PlannedLab {
  readonly source?: ImageSource | undefined;
  readonly room: Room;
}

/** A mistake in one drill says nothing about the others: they are checked all the same. */
export async function checkDrill(
  { name, plan, file, mistake }: Drill,
  lab: PlannedLab,
  onFound?: (found: unknown) => void,
) {
  const checked: readonly CheckedNeed[] | Error =
    mistake ?? (await checkPlan(plan, file, lab, onFound).catch((error: unknown) => error as Error));
  if (checked instanceof Error) return { name, needs: [], mistake: checked };
  const { inOwnWords = (text: string): string => text } = plan;
  return { name, needs: checked.map((need) => ({ ...need, subject: inOwnWords(need.subject) })) };
}

const withLastTime = (need: CheckedNeed, last: Occurrence | undefined): CheckedNeed =>
  need.subject === 'time' && last?.result.verdict === 'recovered'
    ? { ...need, detail: `${need.detail}; last time, it took ${formatSeconds(last.result.total ?? 0)}` }
    : need;

export const describeMistake = (mistake: Error): CheckedNeed => ({
  subject: 'drill',
  state: 'missing',
  detail: [`cannot start: ${reasonOf(mistake)}`, shownOutput(mistake).replaceAll(/^(?=.)/gm, '            ')]
    .filter(Boolean)
    .join('\n'),
  fix: hintOf(mistake),
});

async function checkPlan(
  { check, images = [] }: Pick<Plan, 'check' | 'images'>,
  file: string,
  { source, room }: PlannedLab,
  onFound: ((found: unknown) => void) | undefined,
): Promise<CheckedNeed[]> {
  const needs = [...((await check?.(onFound, room)) ?? []), ...(await checkStores(file))];
  const ofImages = images.filter(isNamed).map(async (image): Promise<CheckedNeed> => {
    const { isThere, ...reply } = await checkImage(image, source);
    return { subject: `image ${image.name}`, state: isThere ? 'ok' : 'missing', ...reply };
  });
  return [...needs, ...(await Promise.all(ofImages))];
}
