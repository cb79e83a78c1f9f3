// What a runbook leaves to the person who follows it: placeholders, and which part of a page to use.
import { findCommandBlocks, isPage, type Runbook } from './read-runbook.ts';

export interface Wanted {
  readonly line: number;
  /** As the runbook has it: `$1`, `<container>`. */
  readonly text: string;
  /** Of a command that waits for a person: what could run in its place. */
  readonly instead?: string;
}

/** `<container>` and `[your file]` would be read as something else. The backup of a certain day is an example. */
const PLACEHOLDER =
  /(?<!<)<[a-z][\w -]*\w(?<! \d)>|\{\{ ?[a-z][\w -]*\}\}|\/path\/to\/[\w./-]*|\b(?:your|YOUR)[-_][\w-]+|\b(?:YYYY|yyyy)[-_]?(?:MM|mm)[-_]?(?:DD|dd)\b|[\w.-]*20\d\d[-_]?[01]\d[-_]?[0-3]\d[\w-]*\.(?:sql|dump|tar|tgz|gz|zip)[\w.]*|\b20\d\d-?[01]\d-?[0-3]\d[-_]\d{4,6}\b|\b(?:CHANGE_?ME|changeme)\b/gi;

/** People end these commands themselves. */
const WAITS: readonly (readonly [RegExp, instead: string])[] = [
  [/\blogs +(?:-f|--follow)\b(?!.*[|&])/, 'logs'],
  [/(?<=^\s*)watch +(?:-n *\d+)?/, 'eval '],
  [/(?<=^\s*)(?:ssh +\S+|(?:nano|vim?) +\S+)(?=\s*$)/, 'true'],
];

/** Returns each where it comes first. A placeholder is no shell syntax, so this reads lines as text. In a script, only what stands alone as the value of a variable is one. */
export function findPlaceholders({ script, steps }: Pick<Runbook, 'script' | 'steps'>): Wanted[] {
  const found = new Map<string, Wanted>();
  for (const [index, line] of script.split('\n').entries()) {
    if (steps.length === 0 && !/^\s*(?:export\s+)?\w+=["']?[^\s$]+\s*(?:#.*)?$/.test(line)) continue;
    // Docker has templates of its own, and a page has tags.
    const code = line.replace(/(?:^|\s)#.*/, '').replace(/(?:--format|-f)[= ]+(["']).*?\1/, '');
    for (const [text] of code.matchAll(PLACEHOLDER))
      if (!found.has(text) && !code.includes(`</${text.slice(1)}`))
        found.set(text, { line: index + 1, text });
    for (const [pattern, instead] of WAITS) {
      const [text] = pattern.exec(code) ?? [];
      if (text !== undefined && !found.has(text)) found.set(text, { line: index + 1, text, instead });
    }
  }
  return [...found.values()];
}

export const RESTORES = /restor|recover|import|wiederherstell/i;
const OTHERS = /back(?:ing|s)?[ -]?up|dump|export|upgrad|updat|migrat|install|sicherung/i;

/** "Backup and restore" has both below it. */
export const restores = (heading: string): boolean =>
  RESTORES.test(heading) && !/back(?:ing)?[ -]?ups?\s*(?:and|&|\/|,)|(?:and|&|\/)\s*back/i.test(heading);

/** Returns the headings of the parts that restore, if the page has other procedures, too. */
export function findRestoreSections(name: string, lines: readonly string[]): string[] {
  const paths = isPage(name) ? findCommandBlocks(name, lines).map(({ headings }) => headings) : [];
  // A heading above a part that is only called "Backup" has both procedures.
  const mixed = paths
    .filter(
      (headings) => headings.some((one) => /^back ?ups?$/i.test(one)) && !restores(headings.at(-1) ?? ''),
    )
    .flat();
  const sectionOf = (headings: readonly string[]): string | undefined =>
    headings.find((one) => restores(one) && !mixed.includes(one));
  const hasOthers = paths.some(
    (headings) =>
      sectionOf(headings) === undefined && headings.some((one) => OTHERS.test(one) && !RESTORES.test(one)),
  );
  return hasOthers ? [...new Set(paths.flatMap((headings) => sectionOf(headings) ?? []))] : [];
}
