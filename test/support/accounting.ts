// What the drills of a directory leave of their backups, in a form that tests compare.
import { accountForBackups } from '../../src/pipeline/locate/accounting/account-for-backups.ts';

export const itemsOf = async (drills: string) =>
  (await accountForBackups(drills)).flatMap(({ items }) => items);

/** Returns the compose files that have neither a drill nor an exclusion. */
export const projectsWithoutDrill = async (drills: string): Promise<string[]> =>
  (await itemsOf(drills))
    .filter(({ kind, status }) => kind === 'compose file' && status !== 'excluded')
    .map(({ path }) => path)
    .sort();
