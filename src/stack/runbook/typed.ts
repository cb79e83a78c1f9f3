// What a runbook leaves to the person who follows it: arguments, placeholders, which part of a page, and services that run already.
import { findCommandBlocks, isPage, type Runbook } from './read-runbook.ts';

export interface Wanted {
  readonly line: number;
  /** As the runbook has it: `$1`, `<container>`. */
  readonly text: string;
}

/** Without comments, and without what single quotes keep from the shell. */
const codeOf = (line: string): string =>
  line.replaceAll(/"(?:[^"\\]|\\.)*"|'[^']*'|(?:^|\s)#.*/g, (part) => (part.startsWith('"') ? part : ' '));

/** Returns the first place where a script reads each argument, and whether it has a default. */
export function findArguments({
  script,
  steps,
}: Pick<Runbook, 'script' | 'steps'>): (Wanted & { readonly isOptional: boolean })[] {
  if (steps.length > 0) return [];
  // Functions have arguments of their own, unless they get those of the script.
  const passedOn = [...script.matchAll(/^([\w-]+) +"\$\{?@\}?" *$/gm)].map(([, name]) => name);
  const found = new Map<string, Wanted & { readonly isOptional: boolean }>();
  let inFunction: string | undefined;
  let inText: string | undefined;
  // A quoted program of awk may have several lines.
  const lines = script
    .replaceAll(/\bawk\b[^'\n]*'[^']*'/g, (text) => text.replaceAll(/[^\n]/g, ' '))
    .split('\n');
  for (const [index, line] of lines.entries()) {
    if (inText !== undefined) {
      if (line.trim() === inText) inText = undefined;
      continue;
    }
    inText = /(?<!<)<<-?\s*["']?(\w+)/.exec(line)?.[1];
    const [, named, other = named] = /^(?:function\s+([\w-]+)|([\w-]+)\s*\(\))/.exec(line) ?? [];
    inFunction = other ?? inFunction;
    const isOwn = inFunction === undefined || passedOn.includes(inFunction);
    if (/^\}/.test(line) || (other !== undefined && /\}\s*$/.test(line))) inFunction = undefined;
    for (const [, number, fallback] of isOwn
      ? codeOf(line).matchAll(/(?<!\\)\$\{?([1-9])(:?[-=][^}])?/g)
      : []) {
      // A loop over all of them reads options.
      const isOptional =
        fallback !== undefined || /^\s*case\b/.test(line) || /\bwhile\b.*\$#|\bgetopts\b/.test(script);
      if (!found.has(`$${number}`))
        found.set(`$${number}`, { line: index + 1, text: `$${number}`, isOptional });
    }
  }
  return [...found.values()].sort((a, b) => a.text.localeCompare(b.text));
}

/** `<container>` and `[your file]` would be read as something else. */
const PLACEHOLDER =
  /(?<!<)<[a-z][\w -]*\w(?<! \d)>|\{\{ ?[a-z][\w -]*\}\}|\/path\/to\/[\w./-]*|\b(?:your|YOUR)[-_][\w-]+|\b(?:YYYY|yyyy)[-_]?(?:MM|mm)[-_]?(?:DD|dd)\b|\b(?:CHANGE_?ME|changeme)\b/gi;

/** Returns each where it comes first. In a script, only what stands alone as the value of a variable is one. */
export function findPlaceholders({ script, steps }: Pick<Runbook, 'script' | 'steps'>): Wanted[] {
  const found = new Map<string, Wanted>();
  for (const [index, line] of script.split('\n').entries()) {
    if (steps.length === 0 && !/^\s*(?:export\s+)?\w+=["']?[^\s$]+\s*(?:#.*)?$/.test(line)) continue;
    // Docker has templates of its own, and a page has tags.
    const code = line.replace(/(?:^|\s)#.*/, '').replace(/(?:--format|-f)[= ]+(["']).*?\1/, '');
    for (const [text] of code.matchAll(PLACEHOLDER))
      if (!found.has(text) && !code.includes(`</${text.slice(1)}`))
        found.set(text, { line: index + 1, text });
  }
  return [...found.values()];
}

const RESTORES = /restor|recover|import|wiederherstell/i;
const OTHERS = /back(?:ing)?[ -]?up|dump|export|upgrad|updat|migrat|install|sicherung/i;

/** Returns the headings of the part that restores, if the page has other procedures, too. The first is the best. */
export function findRestoreSections(name: string, lines: readonly string[]): string[] {
  const paths = isPage(name) ? findCommandBlocks(name, lines).map(({ headings }) => headings) : [];
  // "Backup and restore" has both below it.
  const sectionOf = (headings: readonly string[]): string | undefined =>
    headings.find(
      (one) => RESTORES.test(one) && !/back(?:ing)?[ -]?ups?\s*(?:and|&|\/)|(?:and|&|\/)\s*back/i.test(one),
    );
  const hasOthers = paths.some(
    (headings) => sectionOf(headings) === undefined && OTHERS.test(headings.at(-1) ?? ''),
  );
  return hasOthers ? [...new Set(paths.flatMap((headings) => sectionOf(headings) ?? []))] : [];
}

const DOCKER = String.raw`(?:\bdocker(?:-compose)?\b|\$\{?(?:DC|\w*COMPOSE\w*)\}?)[^|;&\n]*?\s`;
const STARTS = new RegExp(String.raw`${DOCKER}(?:up|deploy|create|run\s[^|;&\n]*--name)\b`);
const NEEDS_RUNNING = new RegExp(String.raw`${DOCKER}(?:exec|cp|start|restart|service\s+(?:scale|update))\s`);

/** Returns the first line that needs a service, if no line before it has started one. In a function, nobody knows what comes first. */
export function findNeedOfRunning({ script }: Pick<Runbook, 'script'>): number | undefined {
  const lines = script
    .split('\n')
    .map((line) => (/^\s*(?:echo|printf)\b[^|]*$/.test(line) ? '' : codeOf(line)));
  const [starts, needs] = [STARTS, NEEDS_RUNNING].map((pattern) =>
    lines.findIndex((line) => pattern.test(line)),
  ) as [number, number];
  const hasFunctions = lines.some((line) => /^(?:function\s|[\w-]+\s*\(\))/.test(line));
  const isInFunction = hasFunctions && /^\s/.test(lines[needs] ?? '');
  return needs >= 0 && (starts < 0 || (needs < starts && !isInFunction)) ? needs + 1 : undefined;
}
