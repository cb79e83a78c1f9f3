// Whether a place that started empty may be the reason for an unexpected answer.
import { isFromBackup, type Target } from '../../../project/drill-file/targets.ts';
import type { Question } from '../expect/question.ts';
import type { MissingEntry } from '../../locate/origins/missing-entries.ts';

/**
 * Whether a place without an entry may be the reason why something is not as expected: then it says nothing about the backup. Databases depend on nothing
 * but their own dump, and files in a restored volume on nothing else.
 */
export function mayExplain(
  missing: readonly MissingEntry[],
  { services, about }: Pick<Question, 'services' | 'about'>,
  targets: readonly Target[],
): boolean {
  if (missing.length === 0) return false;
  const restored = targets.filter(isFromBackup);
  const isLoaded = (name: string): boolean =>
    restored.some((target) => target.kind === 'dump' && target.service.fullName === name) &&
    !missing.some((one) => one.services.includes(name));
  const isProven =
    services.length > 0
      ? services.every(({ fullName }) => isLoaded(fullName))
      : restored.some((target) => about.includes(target.name));
  return !isProven;
}
