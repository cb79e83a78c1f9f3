// Paths that somebody has written into a drill file: messages may repeat them.
import type { BackupDrill } from './definition.ts';
import { isInBackup, patternOf } from './in-backup.ts';

/** They have values, commands and answers. */
const HAS_VALUES =
  /^(?:with|command|fetch|env|env-files|secrets|configs|contains|equals|sql|http|headers|answers|arguments|values|starts-empty|starts-after)$/;

export function pathsIn(drill: Partial<BackupDrill>): string[] {
  const find = (value: unknown): string[] => {
    if (typeof value === 'string')
      return /[/*.]/.test(value) && !/[\s@=]|:\/\//.test(value)
        ? [isInBackup(value) ? patternOf(value) : value]
        : [];
    if (typeof value !== 'object' || value === null) return [];
    return Object.entries(value).flatMap(([name, one]) =>
      HAS_VALUES.test(name) ? [] : [...(Array.isArray(value) ? [] : [name]), ...find(one)],
    );
  };
  return find(drill);
}
