// `equals: 1.10` is a number to YAML, and may be a version to its author.
import type { CheckedNeed } from '../../drill/conditions.ts';
import { readText } from '../../support/read-text.ts';
import type { BackupDrill } from './definition.ts';

/** Names each such line. The value stays a number: a price of 19.90 has to equal 19.9. */
export async function checkNumbers(file: string, { expect }: BackupDrill): Promise<CheckedNeed[]> {
  const numbers = expect.flatMap((one) =>
    'equals' in one && typeof one.equals === 'number' ? one.equals : [],
  );
  if (numbers.length === 0) return [];
  return (await readText(file)).split('\n').flatMap((line, index): CheckedNeed | [] => {
    const [, written] = /\bequals: +([\d.]+)\s*(?:[,}#]|$)/.exec(line) ?? [];
    const number = Number(written);
    if (!numbers.includes(number) || String(number) === written) return [];
    return {
      subject: `line ${index + 1}`,
      state: 'unproven',
      detail: `\`equals: ${written}\` is read as a number, so the result ${number} also passes`,
      fix: `To compare as text, add quotes: '${written}'. To compare as a number, write ${number}.`,
      isNotice: true,
    };
  });
}
