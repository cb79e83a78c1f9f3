// Reads the procedure that people follow: a script, or a page whose blocks of commands one shell runs.
import { usage } from '../../../support/errors.ts';
import { LONGEST_SCRIPT } from '../../../support/shell/script.ts';
import { sha256 } from '../../../support/sha256.ts';
import { type Block, findBlocks } from './read-page.ts';
import { BECOMES_ROOT, hasPrompt, isCommand, typedIn } from './read-session.ts';
import { quoteNames } from '../../../support/quote-names.ts';

export interface Runbook {
  /** As the file has them: a report shows the procedure line by line. */
  readonly lines: readonly string[];
  /** What runs. Its lines have the numbers that they have in the file. */
  readonly script: string;
  /** The blocks of a page; none in a script. */
  readonly steps: readonly Step[];
  /** Blocks of a page that don't run. */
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
  readonly because: 'another section' | 'no language' | 'no command' | 'another language';
}

/** What people choose and type. */
interface Chosen {
  readonly section?: string | readonly string[] | undefined;
  readonly values?: Readonly<Record<string, string>> | undefined;
}

const SHELLS = /^(?:sh|bash|shell)$/;
const SESSIONS = /^(?:console|(?:bash|shell)-?session)$/;
/** These may have commands. */
const PLAIN = /^(?:|text|txt|plain|plaintext|none|zsh|shell-script|shellscript|sh-session|terminal)$/;

/** In characters. */
const LONGEST_PAGE = 5_000_000;

/** @throws DrillError `usage` for a script that could be read only in part */
function requireShort(name: string, script: string): string {
  if (script.length <= LONGEST_SCRIPT) return script;
  throw usage(
    `${name}: more than ${LONGEST_SCRIPT / 1e3} kB of commands, the limit for a script`,
    'Check that this is the file you meant. If it is, use a short script that calls it.',
  );
}

export const isPage = (name: string): boolean => /\.(?:md|mdx|markdown|rst)$/i.test(name);

/** @param name of the file @throws DrillError `usage` for a page without a block of commands, and for a section or placeholder that it lacks */
export function readRunbook(name: string, text: string, { section, values = {} }: Chosen = {}): Runbook {
  if (text.length > LONGEST_PAGE)
    throw usage(
      `${name}: larger than ${LONGEST_PAGE / 1e6} MB, the limit for a runbook`,
      'Check that `runbook` in the drill names the right file. If it does, split the file.',
    );
  const digest = sha256(text);
  if (!isPage(name) && section !== undefined)
    throw usage(`runbook.section: ${name} is a script, and has no sections`, 'Remove `section`.');
  if (!isPage(name))
    return {
      lines: text.split('\n'),
      script: requireShort(name, fillIn(name, text, values)),
      steps: [],
      digest,
    };
  // Copied from a page, commands have no carriage returns.
  const lines = text.split(/\r?\n/);
  const { runnable: all, unclear } = sortBlocks(name, lines);
  const sections = [section ?? []].flat();
  for (const one of sections) requireSection(name, one, all);
  const isChosen = (block: Block): boolean =>
    section === undefined || sections.some((one) => isBelow(block, one));
  // Beside blocks with a language, one without may be what a command prints.
  const isSure = section !== undefined || all.every(({ language }) => PLAIN.test(language));
  const runs = (block: Block): boolean => isChosen(block) && (isSure || !PLAIN.test(block.language));
  const blocks = all.filter(runs);
  if (blocks.length === 0)
    throw usage(
      `${name} has no shell code block`,
      'Start each block of commands with ```sh, ```bash or ```console.',
    );
  const runnable = new Set(all);
  const commands = lines.map(() => '');
  for (const block of blocks)
    for (const [index, command] of commandsIn(block, lines).entries())
      // A runbook runs as root, and another shell would wait for its own input.
      commands[block.first - 1 + index] = command.replace(BECOMES_ROOT, '');
  return {
    lines,
    digest,
    script: requireShort(name, fillIn(name, commands.join('\n'), values)),
    steps: blocks.map(({ headings, first, last, options }) => ({
      name: headings.at(-1) ?? '',
      first,
      last,
      mayFail: options.includes('may-fail'),
    })),
    skipped: [...all.filter((block) => !runs(block)), ...unclear]
      .map((block): Skipped => {
        const inSection = runnable.has(block) ? 'no language' : whyUnclear(block, lines);
        return { line: block.first, because: isChosen(block) ? inSection : 'another section' };
      })
      .sort((a, b) => a.line - b.line),
  };
}

/** Returns the blocks of a page that have commands: by their language, or without one by their first word. */
export const findCommandBlocks = (name: string, lines: readonly string[]): Block[] =>
  sortBlocks(name, lines).runnable;

const isForShell = ({ language }: Block): boolean =>
  [PLAIN, SHELLS, SESSIONS].some((one) => one.test(language));

function whyUnclear(block: Block, lines: readonly string[]): Skipped['because'] {
  if (!isForShell(block)) return 'another language';
  const hasCommand = lines
    .slice(block.first - 1, block.last)
    .some((line) => isCommand(line.replace(/^[\s#>]*/, '')));
  return PLAIN.test(block.language) && hasCommand ? 'no language' : 'no command';
}

/** @returns `unclear`: all other blocks */
function sortBlocks(name: string, lines: readonly string[]): Record<'runnable' | 'unclear', Block[]> {
  const [runnable, unclear]: [Block[], Block[]] = [[], []];
  for (const block of findBlocks(lines, !/\.rst$/i.test(name))) {
    const isPlain = PLAIN.test(block.language);
    const first = commandsIn(block, lines).find((line) => /^\s*[^\s#]/.test(line));
    const hasCommands = isForShell(block) && first !== undefined && (!isPlain || isCommand(first));
    (hasCommands ? runnable : unclear).push(block);
  }
  return { runnable, unclear };
}

/** `## 3. Restore` and `restore` are the same. */
const wordsOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/\{#.*\}/, '')
    .replace(/^[^\p{L}]+/u, '')
    .replaceAll(/[^\p{L}\p{N}]+/gu, ' ')
    .trim();

/** Also below one of its own headings. */
const isBelow = ({ headings }: Block, section: string): boolean =>
  headings.some((one) => wordsOf(one) === wordsOf(section));

function requireSection(name: string, section: string, blocks: readonly Block[]): void {
  if (blocks.some((block) => isBelow(block, section))) return;
  const known = [...new Set(blocks.flatMap(({ headings }) => headings))];
  throw usage(
    `runbook.section: ${name} has no section "${section}" that contains commands`,
    known.length > 0
      ? `Set \`section\` to one of these headings: ${quoteNames(known)}.`
      : 'Remove `section`.',
  );
}

/** Returns a line for each of the block. */
function commandsIn({ first, last, indent, language }: Block, lines: readonly string[]): string[] {
  const bare = lines
    .slice(first - 1, last)
    .map((one) =>
      one.startsWith(indent)
        ? one.slice(indent.length)
        : one.replace(indent.includes('>') ? /^[\s>]*/ : /^\s*/, ''),
    );
  return SESSIONS.test(language) || bare.some(hasPrompt) ? typedIn(bare) : bare;
}

/** In one pass, the longest first: a value is never a placeholder itself. */
function fillIn(name: string, script: string, values: Readonly<Record<string, string>>): string {
  const placeholders = Object.keys(values).sort((a, b) => b.length - a.length);
  for (const one of placeholders) {
    if (!script.includes(one))
      throw usage(
        `runbook.values: no command in ${name} contains the placeholder ${one}`,
        'Spell the placeholder exactly as in the runbook, or remove it from `runbook.values`.',
      );
    if (values[one]?.includes('\n'))
      throw usage(
        `runbook.values: the value of ${one} has several lines`,
        'In the drill, write this value on a single line, without a line break at its end.',
      );
  }
  if (placeholders.length === 0) return script;
  const any = new RegExp(placeholders.map((text) => RegExp.escape(text)).join('|'), 'g');
  return script.replaceAll(any, (found) => values[found] ?? found);
}
