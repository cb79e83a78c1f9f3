// Walks through a page of the manual as its reader does: writes the files that it shows, and types its commands.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { ROOT } from '../program.ts';
import type { SampleProject } from './sample-project.ts';
import { snippetsOf, typeSnippet } from './snippets.ts';

export interface Block {
  readonly language: string;
  readonly text: string;
  /** Why the test does not run it: `<!-- not run: … -->` in the lines before it. */
  readonly notRun: string | undefined;
  /** Whether nothing stands between it and the block before: then it is what the commands there print. */
  readonly isNext: boolean;
}

const BLOCK = /(?:<!-- ([^>]*) -->\n\n)?^```(\w+)[^\n]*\n(.*?)^```$/gms;

export function blocksOf(page: string): Block[] {
  const text = readFileSync(join(ROOT, page), 'utf8');
  let end = 0;
  return [...text.matchAll(BLOCK)].map((match) => {
    const [all, note, language = '', code = ''] = match;
    const isNext = text.slice(end, match.index).trim() === '';
    end = match.index + all.length;
    const notRun = note === undefined ? undefined : (/^not run: (.*)/.exec(note)?.[1] ?? note);
    return { language, text: code, notRun, isNext };
  });
}

/** Numbers, dates and ids are others each time, and `…` stands for what was left out. */
const asPattern = (line: string): RegExp =>
  new RegExp(
    line
      .trim()
      .replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`)
      .replaceAll('…', '.*')
      // A test's backup is minutes old on a slow machine.
      .replaceAll(' s old', ' (?:s|min) old')
      .replaceAll(/[\da-f]*\d(?:[\d,a-f]|\\\.)*/g, String.raw`[\da-f][\d,.a-f]*`),
  );

/** @param expected what the page says that the commands print */
export function expectPrinted(printed: string, expected: string): void {
  for (const line of expected.split('\n').filter((one) => !/^\s*…?\s*$/.test(one)))
    expect(printed).toMatch(asPattern(line));
}

/**
 * Types the files and commands of a page into the project, in their order. Each command has to succeed, and to print what the page shows.
 * @param note types only the blocks that have this comment before them, which a walk without it skips
 */
export async function walk(page: string, sample: SampleProject, note?: string): Promise<void> {
  let printed: string | undefined;
  const typed = new Map<string, string>();
  for (const { language, text, notRun, isNext } of blocksOf(page)) {
    if (language === 'text' && isNext && printed !== undefined) expectPrinted(printed, text);
    printed = undefined;
    if (notRun !== note) continue;
    if (language === 'ts') {
      const [snippet] = snippetsOf(`\`\`\`ts\n${text}\`\`\`\n`);
      if (snippet === undefined) continue;
      typed.set(snippet.path, typeSnippet(typed, snippet));
      await sample.write(`project/${snippet.path}`, typed.get(snippet.path) ?? '');
    }
    const [, path] = /^# (\S+\/\S+|\S+\.ya?ml)\n/.exec(text) ?? [];
    if (['yaml', 'bash'].includes(language) && path !== undefined)
      await sample.write(`project/${path}`, text);
    if (language !== 'sh') continue;
    const { exitCode, stdout, stderr } = await sample.run(text);
    printed = `${stdout}\n${stderr}`;
    expect(exitCode, `${page}:\n${text}\n${printed}`).toBe(0);
  }
}
