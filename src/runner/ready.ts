// Selects the drills that can start. A drill with a mistake in its files is recorded as inconclusive, and
// does not stop the others.
import type { Drill } from '../drill/plan.ts';
import { isNamed } from '../lab/image/images.ts';
import type { MissingImage } from '../lab/lab.ts';
import { requireImages } from '../lab/named/missing.ts';
import { describeError, hintOf, reasonOf, usage } from '../support/errors.ts';
import { checkStores, storesOfDrill } from '../drill-kinds/scenario/declared-stores.ts';
import { recordNotStarted } from './jobs/post-mortem.ts';
import type { Print } from './evidence.ts';
import { requireStartable } from './select/drill-files.ts';
import type { RunSettings } from './jobs/settings.ts';
import { findMistyped } from './types/type-check.ts';

/** @throws DrillError `usage` if none can start, or `--at` was asked of a drill without a stored backup */
export async function findReady(drills: readonly Drill[], run: RunSettings, print: Print): Promise<Drill[]> {
  const { at } = run;
  const hasStored = ({ plan, file }: Drill): boolean =>
    plan.kind === 'stored-backup' || storesOfDrill(file).length > 0;
  const other = drills.find((drill) => at !== undefined && !drill.mistake && !hasStored(drill));
  if (other)
    throw usage(
      `--at cannot be used with the drill ${other.name}, because this drill does not restore an existing backup`,
      '--at selects which existing backup a drill restores. Omit --at, or leave this drill out of the command.',
    );
  const mistakes = await Promise.all(
    drills.map(async ({ name, plan, file, mistake }) => {
      if (mistake) return mistake;
      try {
        for (const { isNotice, subject, detail } of (await plan.check?.()) ?? [])
          if (isNotice) print(`${name}: ${subject}: ${detail}`);
        await checkStores(file);
        // Fail before the lab opens if no backup matches `--at`.
        if (at !== undefined && plan.kind === 'stored-backup') await plan.listBackups({ at });
        return undefined;
      } catch (error) {
        return error as Error;
      }
    }),
  );
  return without(drills, mistakes, run, print);
}

/**
 * Ends the run before any pull or build if every drill lacks an image. Two cases don't count, because they
 * are results that the drill must report: an image that the registry refuses, and one that `--image` names.
 * @throws DrillError `no-image` with the missing images
 */
export function requireOneWithImages(drills: readonly Drill[], missingImages: readonly MissingImage[]): void {
  const isLacking = ({ plan: { images = [] } }: Drill): boolean =>
    images.some(
      (image) =>
        isNamed(image) &&
        image.isExact !== true &&
        missingImages.some(({ name, blame }) => name === image.name && blame !== 'finding'),
    );
  if (drills.every(isLacking))
    requireImages(
      { missingImages },
      drills.flatMap(({ plan }) => plan.images ?? []),
    );
}

/** Returns the drills without type errors. @param error from the type check */
export async function withoutMistyped(
  drills: readonly Drill[],
  error: unknown,
  run: RunSettings,
  print: Print,
): Promise<Drill[]> {
  return without(drills, findMistyped(drills, error), run, print);
}

async function without(
  drills: readonly Drill[],
  mistakes: readonly (Error | undefined)[],
  run: RunSettings,
  print: Print,
): Promise<Drill[]> {
  requireStartable(drills.map(({ name }, index) => ({ name, mistake: mistakes[index] })));
  for (const [index, drill] of drills.entries()) {
    const mistake = mistakes[index];
    if (!mistake) continue;
    print(`${drill.name}: can't start: ${describeError(mistake)}`);
    const why = { reason: reasonOf(mistake), detail: describeError(mistake), hint: hintOf(mistake) };
    await recordNotStarted(run, drill, why);
  }
  return drills.filter((_, index) => !mistakes[index]);
}
