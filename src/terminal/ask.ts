// Asks the questions of `init` at a terminal.
import { withReadableEntries } from '../own-backup/compose/own-words.ts';
import { type Ask, detailsOf, type Question } from '../own-backup/init/choices.ts';
import { inOneLine } from '../own-backup/init/drill-text.ts';
import { hasPerson } from './audience.ts';

/** Returns undefined where nobody would answer: in a pipe, and in CI. */
export const findAsk = (): Ask | undefined =>
  hasPerson(process.stdin) && hasPerson(process.stdout) && process.env['TERM'] !== 'dumb' ? ask : undefined;

const [TYPED, LATER] = [-1, -2];
const MOST_CANDIDATES = 50;
/** As a shell reports SIGINT. */
const INTERRUPTED = 130;

/** Ctrl-C ends the program: `init` writes only after the last answer. */
async function ask({ about, what, candidates: all, otherwise = [] }: Question): Promise<string | undefined> {
  const { cancel, select, text } = await import('@clack/prompts');
  const answered = <T>(answer: T | symbol): T => {
    if (typeof answer !== 'symbol') return answer;
    cancel('Nothing was written.');
    return process.exit(INTERRUPTED);
  };
  const message = inOneLine(`${withReadableEntries(about)}: ${what}`);
  const candidates = [...all.slice(0, MOST_CANDIDATES), ...otherwise];
  const options = [
    ...candidates.map((one, value) => ({ value, label: inOneLine(`${one.value}  ${detailsOf(one)}`) })),
    { value: TYPED, label: 'Type something else' },
    { value: LATER, label: 'Leave it as a TODO' },
  ];
  const chosen =
    candidates.length === 0 ? TYPED : answered<number>(await select({ message, options, maxItems: 12 }));
  if (chosen !== TYPED) return candidates[chosen]?.value;
  return (
    answered<string>(await text({ message, placeholder: 'Enter leaves it as a TODO' })).trim() || undefined
  );
}
