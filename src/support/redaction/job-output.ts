// What may be shown of the output of a backup job. The job only handles fixtures, but it has production's credentials.
import { stripVTControlCharacters } from 'node:util';
import { noteInFull } from './in-full.ts';
import { noteGaps } from './left-out.ts';
import { withoutAnySecret, withoutEnvValues } from './names.ts';
import { redactCredentials } from './passwords.ts';
import { shownScript } from './shell.ts';

/** What `set -x` prints before a command. */
export const TRACE = /^\++ /;

/** So many redacted lines at the end are kept for a terminal. */
const LAST_LINES = 200;

/** A traced line is redacted like any command. In other lines, only secrets and the values of private env files are hidden. */
export function redactJobOutput(printed: string): string {
  const text = stripVTControlCharacters(printed);
  const redact = (whole: string): string[] => redactCredentials(withoutAnySecret(whole)).split('\n');
  const shown = redact(withoutEnvValues(text)).map((line) => {
    const [prompt] = TRACE.exec(line) ?? [];
    return prompt === undefined ? line : prompt + shownScript(line.slice(prompt.length));
  });
  // Counted from the end, because a secret with several lines may have left fewer of them.
  for (const [index, line] of redact(text).slice(-LAST_LINES).reverse().entries()) {
    const published = shown.at(-1 - index) ?? '';
    if (published !== line) noteGaps(line.trim(), published.trim());
  }
  const output = shown.join('\n');
  if (output !== text) noteInFull(text);
  return output;
}
