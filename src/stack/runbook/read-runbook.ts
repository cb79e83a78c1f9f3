// Reads the procedure that people follow: a script, or a page in Markdown whose blocks of commands one shell runs.
import { sha256 } from '../../support/sha256.ts';
import { usage } from '../../support/errors.ts';

export interface Runbook {
  /** As the file has them: a report shows the procedure line by line. */
  readonly lines: readonly string[];
  /** What bash runs. Its lines have the numbers that they have in the file. */
  readonly script: string;
  /** The blocks of a page; none in a script. */
  readonly steps: readonly Step[];
  /** Of the file: says which procedure was rehearsed. */
  readonly digest: string;
}

export interface Step {
  /** The heading above it. */
  readonly name: string;
  /** Of its first and last command, from 1. */
  readonly first: number;
  readonly last: number;
  /** Whether its commands may end with an error. */
  readonly mayFail: boolean;
}

/** @param name of the file, for messages @throws DrillError `usage` for a page without a block of commands */
export function readRunbook(name: string, text: string): Runbook {
  const digest = sha256(text);
  if (!/\.(?:md|markdown)$/i.test(name)) return { lines: text.split('\n'), script: text, steps: [], digest };
  // Copied from a page, commands have no carriage returns.
  const lines = text.split(/\r?\n/);
  const steps = findSteps(lines);
  if (steps.length === 0)
    throw usage(`${name}: has no block of commands`, 'Begin each with ```sh, ```bash or ```console.');
  const commands = lines.map((line, index) => {
    const step = steps.find(({ first, last }) => first <= index + 1 && index + 1 <= last);
    return step ? step.commandIn(line, lines[index - 1] ?? '') : '';
  });
  return {
    lines,
    script: commands.join('\n'),
    steps: steps.map(({ commandIn: _, ...step }) => step),
    digest,
  };
}

interface Block extends Step {
  /** @param before the line above it */
  readonly commandIn: (line: string, before: string) => string;
}

/** A fence may stand in a list. */
const FENCE = /^(?<indent>\s*)(?<fence>`{3,}|~{3,})\s*(?<words>.*)$/;
const SHELLS = /^(?:sh|bash|shell)$/i;
const SESSIONS = /^(?:console|shell-session|shellsession)$/i;

function findSteps(lines: readonly string[]): Block[] {
  const found: Block[] = [];
  let heading = '';
  let begun:
    | { readonly fence: string; readonly indent: string; readonly words: string; readonly first: number }
    | undefined;
  for (const [index, line] of lines.entries()) {
    const { indent = '', fence = '', words = '' } = FENCE.exec(line)?.groups ?? {};
    if (begun) {
      // It ends with a fence of at least the same length, and nothing behind it.
      if (!fence.startsWith(begun.fence) || words !== '') continue;
      const [language = '', ...options] = begun.words.split(/[\s{},]+/).filter(Boolean);
      const { indent: own } = begun;
      const bare = (one: string): string => (one.startsWith(own) ? one.slice(own.length) : one.trimStart());
      const step = {
        name: heading,
        first: begun.first,
        last: index,
        mayFail: options.includes('may-fail'),
      };
      if (SHELLS.test(language)) found.push({ ...step, commandIn: bare });
      if (SESSIONS.test(language))
        found.push({ ...step, commandIn: (one, before) => typedIn(bare(one), bare(before)) });
      begun = undefined;
    } else if (fence !== '') begun = { fence, indent, words, first: index + 2 };
    else heading = /^#{1,6}\s+(.*?)(?:\s+#+)?\s*$/.exec(line)?.[1] ?? heading;
  }
  return found.filter(({ first, last }) => last >= first);
}

/** In a session, commands follow a prompt, and everything else is output. A line that ends with `\` goes on. */
const typedIn = (line: string, before: string): string => {
  const typed = /^\s*\$ (.*)$/.exec(line)?.[1];
  if (typed !== undefined) return typed;
  return /^\s*(?:\$|>) .*\\$/.test(before) ? line.replace(/^\s*> /, '') : '';
};
