// The placeholders that `init` leaves in a drill file. One in `expect` or `copies` stops nothing: that line is ignored until it is filled in.
import type { CheckedNeed } from '../../drill/conditions.ts';
import { readText } from '../../support/read-text.ts';
import { readYaml } from '../../support/yaml.ts';
import { fieldsOf, listOf } from '../compose/raw.ts';
import type { BackupDrill } from './definition.ts';

export const PLACEHOLDER = /\bTODO-[a-z-]+/g;

/** These fields make a drill prove more, and the restore needs neither. */
export const isOptionalField = (field: unknown): boolean => field === 'expect' || field === 'copies';

const isFilledIn = (value: unknown): boolean => JSON.stringify(value).search(PLACEHOLDER) < 0;

export const withoutUnfilledLines = (drill: BackupDrill): BackupDrill => ({
  ...drill,
  expect: drill.expect.filter(isFilledIn),
  ...(drill.copies && { copies: Object.fromEntries(Object.entries(drill.copies).filter(isFilledIn)) }),
});

export const UNFILLED = 'this entry under `expect` is ignored, because it still contains a TODO placeholder';

/** Names each expectation that is ignored. */
export async function checkUnfilledLines(file: string): Promise<CheckedNeed[]> {
  if (/\.ts$/i.test(file)) return [];
  const tree = readYaml(await readText(file), { name: file, hint: '' });
  return listOf(fieldsOf(tree.value).expect).flatMap((one, index): CheckedNeed | [] =>
    isFilledIn(one)
      ? []
      : {
          subject: `line ${tree.nearestTo(['expect', index], 'value').line}`,
          state: 'unproven',
          detail: UNFILLED,
          fix: 'In the drill file, replace the placeholder with a real value, or remove the entry.',
          isNotice: true,
        },
  );
}
