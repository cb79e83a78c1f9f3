// Asks the person at the terminal a question that needs a typed answer.
import { createInterface } from 'node:readline/promises';
import type { Owner } from '../lab/choose-engine.ts';
import { hasPerson } from './audience.ts';
import { stoppedEarly } from './interrupt.ts';
import { wrapWords } from './wrap-words.ts';

/** Returns the answer in lower case; undefined after Ctrl-C, Ctrl-D or `signal`. */
export async function askForWord(prompt: string, signal: AbortSignal): Promise<string | undefined> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  const closed = new Promise<undefined>((done) => terminal.once('close', () => done(undefined)));
  const answer = await Promise.race([terminal.question(prompt, { signal }).catch(() => undefined), closed]);
  terminal.close();
  return answer?.trim().toLowerCase();
}

/** Returns whether the answer is yes; undefined as `askForWord`. */
export async function askForYes(question: string, signal: AbortSignal): Promise<boolean | undefined> {
  const answer = await askForWord(`${question} Type yes: `, signal);
  return answer === undefined ? undefined : /^y(?:es)?$/.test(answer);
}

/** Returns undefined where nobody would answer: in a pipe, and in CI. */
export function findOwner(signal: AbortSignal): Owner | undefined {
  if (!hasPerson(process.stdin) || !hasPerson(process.stderr)) return undefined;
  return {
    tell: (text) => console.error(wrapWords(text, process.stderr.columns)),
    async confirm(question) {
      const answer = await askForYes(question, signal);
      if (answer === undefined) throw stoppedEarly();
      return answer;
    },
  };
}
