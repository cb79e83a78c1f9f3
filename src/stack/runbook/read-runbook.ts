// Reads the procedure that people follow: a script, or a page whose blocks of commands one shell runs.
import { usage } from '../../support/errors.ts';
import { isProgram } from '../../support/said/programs.ts';
import { sha256 } from '../../support/sha256.ts';
import { type Block, findBlocks } from './read-page.ts';

export interface Runbook {
  /** As the file has them: a report shows the procedure line by line. */
  readonly lines: readonly string[];
  /** What runs. Its lines have the numbers that they have in the file. */
  readonly script: string;
  /** The blocks of a page; none in a script. */
  readonly steps: readonly Step[];
  /** Blocks of a page that may have commands, and don't run. */
  readonly skipped?: readonly Skipped[];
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

export interface Skipped {
  /** Its first line. */
  readonly line: number;
  readonly because: 'another section' | 'no language';
}

/** What people choose and type. */
interface Chosen {
  readonly section?: string | readonly string[] | undefined;
  readonly values?: Readonly<Record<string, string>> | undefined;
}

const SHELLS = /^(?:sh|bash|shell)$/;
const SESSIONS = /^(?:console|shell-session|shellsession)$/;
/** These may have commands. */
const PLAIN = /^(?:|text|txt|plain|plaintext|none|zsh|shell-script|shellscript|sh-session|terminal)$/;

export const isPage = (name: string): boolean => /\.(?:md|mdx|markdown|rst)$/i.test(name);

/** @param name of the file @throws DrillError `usage` for a page without a block of commands, and for a section or placeholder that it lacks */
export function readRunbook(name: string, text: string, { section, values = {} }: Chosen = {}): Runbook {
  const digest = sha256(text);
  if (!isPage(name) && section !== undefined)
    throw usage(`runbook.section: ${name} is a script, and has no sections`, 'Remove `section`.');
  if (!isPage(name))
    return { lines: text.split('\n'), script: fillIn(name, text, values), steps: [], digest };
  // Copied from a page, commands have no carriage returns.
  const lines = text.replace(/^\uFEFF/, '').split(/\r?\n/);
  const all = findCommandBlocks(name, lines);
  const chosen = section === undefined ? all : [section].flat().flatMap((one) => blocksOf(name, one, all));
  // Beside blocks with a language, one without may be what a command prints.
  const isSure = section !== undefined || chosen.every(({ language }) => PLAIN.test(language));
  const blocks = all.filter((block) => chosen.includes(block) && (isSure || !PLAIN.test(block.language)));
  if (blocks.length === 0)
    throw usage(`${name}: has no block of commands`, 'Begin each with ```sh, ```bash or ```console.');
  const commands = lines.map(() => '');
  for (const block of blocks)
    commands.splice(block.first - 1, block.last - block.first + 1, ...commandsIn(block, lines));
  return {
    ...{ lines, digest, script: fillIn(name, commands.join('\n'), values) },
    steps: blocks.map(({ headings, first, last, options }) => ({
      ...{ name: headings.at(-1) ?? '', first, last },
      mayFail: options.includes('may-fail'),
    })),
    skipped: all
      .filter((block) => !blocks.includes(block))
      .map((block) => ({
        line: block.first,
        because: chosen.includes(block) ? 'no language' : 'another section',
      })),
  };
}

/** Returns the blocks of a page that have commands: by their language, or without one by their first word. */
export function findCommandBlocks(name: string, lines: readonly string[]): Block[] {
  return findBlocks(lines, !/\.rst$/i.test(name)).filter((block) => {
    if (!PLAIN.test(block.language)) return SHELLS.test(block.language) || SESSIONS.test(block.language);
    const [word = ''] =
      commandsIn(block, lines)
        .find((line) => /^\s*[^\s#]/.test(line))
        ?.trim()
        .split(/\s/) ?? [];
    return (
      isProgram(word) || /^(?:cd|export|source|sudo|\.{0,2}\/\S+\.sh|\.\/\S+|[A-Z_]+=\$\(.*)$/.test(word)
    );
  });
}

/** `## 3. Restore` and `restore` are the same. */
const wordsOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/\{#.*\}/, '')
    .replace(/^[^\p{L}]+/u, '')
    .replaceAll(/[^\p{L}\p{N}]+/gu, ' ')
    .trim();

/** With those of the headings below it. */
function blocksOf(name: string, section: string, blocks: readonly Block[]): Block[] {
  const own = blocks.filter(({ headings }) => headings.some((one) => wordsOf(one) === wordsOf(section)));
  if (own.length > 0) return own;
  const known = [...new Set(blocks.flatMap(({ headings }) => headings))];
  throw usage(
    `runbook.section: ${name} has no commands below a heading "${section}"`,
    known.length > 0 ? `It has some below: ${known.join('; ')}.` : 'Remove `section`.',
  );
}

/** Returns a line for each of the block. */
function commandsIn({ first, last, indent, language }: Block, lines: readonly string[]): string[] {
  const bare = lines
    .slice(first - 1, last)
    .map((one) => (one.startsWith(indent) ? one.slice(indent.length) : one.trimStart()));
  if (!SESSIONS.test(language) && !bare.some((one) => /^\s*\$ /.test(one))) return bare;
  // In a session, commands follow a prompt, and everything else is output. A line that ends with `\` goes on.
  let goesOn = false;
  return bare.map((line) => {
    const typed = /^\s*\$ (.*)$/.exec(line)?.[1] ?? (goesOn ? line.replace(/^\s*> /, '') : '');
    goesOn = typed.endsWith('\\');
    return typed;
  });
}

/** In one pass, the longest first: a value is never a placeholder itself. */
function fillIn(name: string, script: string, values: Readonly<Record<string, string>>): string {
  const placeholders = Object.keys(values).sort((a, b) => b.length - a.length);
  for (const one of placeholders) {
    if (!script.includes(one))
      throw usage(
        `runbook.values: no command of ${name} has ${one}`,
        'Write it as the runbook does, or remove it.',
      );
    if (values[one]?.includes('\n'))
      throw usage(`runbook.values: the value of ${one} has several lines`, 'Write one line.');
  }
  if (placeholders.length === 0) return script;
  const any = new RegExp(
    placeholders.map((one) => one.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&')).join('|'),
    'g',
  );
  return script.replaceAll(any, (found) => values[found] ?? found);
}
