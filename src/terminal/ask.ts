// Asks the questions of `init` at a terminal.
import { type Ask, detailsOf, type Question } from '../operations/init/choices.ts';
import { inOneLine, readableField } from '../operations/init/drill-text.ts';
import { hasPerson } from './audience.ts';

/** Returns undefined where nobody would answer: in a pipe, and in CI. */
export const findAsk = (): Ask | undefined =>
  hasPerson(process.stdin) && hasPerson(process.stdout) && process.env['TERM'] !== 'dumb' ? ask : undefined;

const [TYPED, LATER] = [-1, -2];
const MOST_CANDIDATES = 50;
const MOST_DETAILS = 30;
/** As a shell reports SIGINT. */
const INTERRUPTED = 130;

/** Ctrl-C ends the program: `init` writes a drill only after its last answer. */
async function ask(question: Question): Promise<string | undefined> {
  const { about, what, candidates: all, otherwise = [], hasEvidence, details = [] } = question;
  const { cancel, log, select, text } = await import('@clack/prompts');
  const answered = <T>(answer: T | symbol): T => {
    if (typeof answer !== 'symbol') return answer;
    cancel(
      'Stopped. Drill files with unanswered questions were not written. Run `init` again to answer the questions.',
    );
    return process.exit(INTERRUPTED);
  };
  const message = inOneLine(`${readableField(about)}: ${what}`);
  const candidates = [...all.slice(0, MOST_CANDIDATES), ...otherwise];
  const more = details.length > MOST_DETAILS ? [`and ${details.length - MOST_DETAILS} more`] : [];
  if (details.length > 0)
    log.message([...details.slice(0, MOST_DETAILS).map(readableField).map(inOneLine), ...more].join('\n'));
  const options = [
    ...candidates.map((one, value) => ({ value, label: inOneLine(`${one.value}  ${detailsOf(one)}`) })),
    { value: TYPED, label: 'Type something else' },
    { value: LATER, label: 'Leave it as a TODO' },
  ];
  const chosen =
    candidates.length === 0
      ? TYPED
      : answered<number>(
          await select({ message, options, maxItems: 12, initialValue: hasEvidence ? 0 : LATER }),
        );
  if (chosen !== TYPED) return candidates[chosen]?.value;
  return (
    answered<string>(await text({ message, placeholder: 'Enter leaves it as a TODO' })).trim() || undefined
  );
}
