// What a command starts in turn: the program behind `sudo` and its like, a script, or commands for another shell.
import { posix } from 'node:path';
import type { Call } from './call.ts';

/** These run the command that follows their options. */
export const WRAPPERS = /^(?:sudo|doas|env|exec|command|nice|ionice|nohup|time|timeout)$/;

export function withoutWrappers(words: readonly string[]): readonly string[] {
  if (!WRAPPERS.test(words[0] ?? '') || (words[0] === 'command' && /^-[vV]$/.test(words[1] ?? '')))
    return words;
  const start = words.findIndex(
    (word, index) =>
      index > 0 && !/^-|^\w+=|^\d+[smh]?$/.test(word) && !/^-[ug]$/.test(words[index - 1] ?? ''),
  );
  return start < 0 ? words : withoutWrappers(words.slice(start));
}

export const SOURCES = /^(?:source|\.)$/;

const SHELLS = /^(?:ba|da|a)?sh$/;

/** Returns the word that names the file which it would run as a script. Without a slash, a program is on the `PATH` instead. */
export function scriptWordIn({ program, words }: Call): string | undefined {
  if (!SOURCES.test(program) && !SHELLS.test(program)) return words[0]?.includes('/') ? words[0] : undefined;
  if (words.some((word) => /^-[a-z]*c$/.test(word))) return undefined;
  return words.find((one, at) => at > 0 && !one.startsWith('-') && !/^-[a-z]*o$/.test(words[at - 1] ?? ''));
}

export function scriptPathIn(call: Call): string | undefined {
  const word = scriptWordIn(call);
  return word === undefined ? undefined : posix.resolve(call.folder, word);
}

/** Returns the commands that it hands to another shell on the same machine. */
export function scriptIn({ program, words }: Call): string | undefined {
  if (program === 'eval') return words.slice(1).join(' ');
  if (program === 'trap') return words[1];
  const option =
    SHELLS.test(program) || program === 'su' ? words.findIndex((word) => /^-[a-z]*c$/.test(word)) : -1;
  return option < 0 ? undefined : words[option + 1];
}
