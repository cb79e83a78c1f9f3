// What a runbook leaves to the person who follows it: arguments, placeholders, which part of a page, and services that run already.
import { findCommandBlocks, isPage, type Runbook } from './read-runbook.ts';

export interface Wanted {
  readonly line: number;
  /** As the runbook has it: `$1`, `<container>`. */
  readonly text: string;
  /** Of a command that waits for a person: what could run in its place. */
  readonly instead?: string;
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
  const others = findInPython(script) ?? findInMakefile(script);
  if (others) return others.map((one, index) => ({ ...one, text: `$${index + 1}`, isOptional: false }));
  // Functions have arguments of their own, unless they get those of the script.
  const passedOn = [...script.matchAll(/^([\w-]+) +"\$\{?@\}?" *$/gm)].map(([, name]) => name);
  const found = new Map<string, Wanted & { readonly isOptional: boolean }>();
  const ofOptions = new Set<string>();
  let inFunction: string | undefined;
  let inText: string | undefined;
  // A quoted program of awk may have several lines.
  const lines = script
    .replaceAll(/\bawk\b[^'\n]*'[^']*'/g, (text) => text.replaceAll(/[^\n]/g, ' '))
    .split('\n');
  /** The indentation of the loop that reads options, while it lasts. */
  let loop: string | undefined;
  for (const [index, line] of lines.entries()) {
    if (inText !== undefined) {
      if (line.trim() === inText) inText = undefined;
      continue;
    }
    inText = /(?<!<)<<-?\s*["']?(\w+)/.exec(line)?.[1];
    const [, named, other = named] = /^(?:function\s+([\w-]+)|([\w-]+)\s*\(\))/.exec(line) ?? [];
    inFunction = other ?? inFunction;
    const isOwn = inFunction === undefined || passedOn.includes(inFunction);
    loop ??= /^(\s*)(?:while|until)\b.*(?:\$#|\$\{?1|getopts)/.exec(line)?.[1];
    const readsOptions = loop !== undefined;
    if (line.startsWith(`${loop}done`) || (/^\s*(?:while|until)\b/.test(line) && /;\s*done\b/.test(line)))
      loop = undefined;
    if (/^\}/.test(line) || (other !== undefined && /\}\s*$/.test(line))) inFunction = undefined;
    for (const [, number, fallback] of isOwn
      ? codeOf(line).matchAll(/(?<!\\)\$\{?([1-9])(:?[-=][^}])?/g)
      : []) {
      // A loop over all of them reads options, and the second may be wanted only with a certain first.
      const isOptional =
        fallback !== undefined ||
        (number !== '1' && /\$\{?1\}?"? ==? .*&&/.test(line)) ||
        /^\s*case\b/.test(line) ||
        readsOptions;
      const text = `$${number}`;
      // Behind the loop, the same number is another argument.
      if (found.has(text) && (readsOptions || !ofOptions.delete(text))) continue;
      if (readsOptions) ofOptions.add(text);
      found.set(text, { line: index + 1, text, isOptional });
    }
  }
  return [...found.values()].sort((a, b) => a.text.localeCompare(b.text));
}

/** Whether a script looks for the argument that this line reads, and goes on if there is none. */
export function mayDoWithout({ script }: Pick<Runbook, 'script'>, { line, text }: Wanted): boolean {
  const lines = script.split('\n').map(codeOf);
  const reading = lines[line - 1] ?? '';
  const number = text.slice(1);
  const [, variable = number] = new RegExp(String.raw`(\w+)="?\$\{?${number}`).exec(reading) ?? [];
  const looks = new RegExp(String.raw`(?:\[ |\btest |\(\().*\$(?:#|\{?(?:${number}|${variable})\b)`);
  const at = lines.findIndex((one) => looks.test(one));
  const test = lines[at];
  if (test === undefined) return new RegExp(String.raw`\$\{(?:${number}|${variable}):?[-=]`).test(script);
  const [branch = ''] = /^\s*if\b|\{\s*$/.test(test)
    ? lines
        .slice(at)
        .join('\n')
        .split(/\b(?:fi|else|elif)\b|\n\s*(?:\}|if\b|\[)/, 1)
    : [test];
  const isAboutLack = /-z |\$#|! |\|\||= *""/.test(test);
  return !(isAboutLack && /\b(?:exit|usage|die|fail)\b/.test(branch));
}

const lineAt = (script: string, index: number): number => script.slice(0, index).split('\n').length;

/** Returns those that argparse or `sys.argv` can't do without; undefined for another language. */
function findInPython(script: string): { readonly line: number }[] | undefined {
  if (!/^(?:import \w+|from [\w.]+ import )/m.test(script) || /^#!.*sh\b/.test(script)) return undefined;
  const found = [
    ...script.matchAll(/\.add_argument\(\s*["']\w(?![^)]*nargs=["'][?*])|\bsys\.argv\[[1-9]\]/g),
  ];
  return found
    .filter(([text], at) => !text.startsWith('sys') || found.findIndex(([one]) => one === text) === at)
    .map(({ index }) => ({ line: lineAt(script, index) }));
}

/** Returns the target that restores, unless make begins with it; undefined for another language. */
function findInMakefile(script: string): { readonly line: number }[] | undefined {
  const targets = [...script.matchAll(/^[a-z][\w%.-]*:(?!=)/gim)];
  if (script.startsWith('#!') || targets.length === 0 || !/^\t/m.test(script)) return undefined;
  const target = targets.find(([name]) => RESTORES.test(name));
  return target && target !== targets[0] ? [{ line: lineAt(script, target.index) }] : [];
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
    for (const [pattern, instead] of WAITS) {
      const [text] = pattern.exec(code) ?? [];
      if (text !== undefined && !found.has(text)) found.set(text, { line: index + 1, text, instead });
    }
  }
  return [...found.values()];
}

const RESTORES = /restor|recover|import|wiederherstell/i;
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

const DOCKER = String.raw`(?:\bdocker(?:-compose)?\b|\$\{?(?:DC|\w*COMPOSE\w*)\}?)[^|;&\n]*?\s`;
/** Python has its words in quotes, often one on each line. */
const IN_PYTHON = /^(?!#!.*sh\b)[^]*\bsubprocess\b[^]*["']docker/;
const STARTS = new RegExp(String.raw`${DOCKER}(?:up|deploy|create|run\s(?![^|;&\n]*--rm)[^|;&\n]*--name)\b`);
const NEEDS_RUNNING = new RegExp(
  String.raw`${DOCKER}(?:exec|cp|--volumes-from|start|restart|service\s+(?:scale|update))\s`,
);

/** Returns the first line that needs a service, if no line before it has started one. In a function, nobody knows what comes first. */
export function findNeedOfRunning({ script }: Pick<Runbook, 'script'>): number | undefined {
  if (IN_PYTHON.test(script)) {
    const needs = script.search(/["'](?:exec|cp|scale)["']/);
    return needs < 0 || /["'](?:up|deploy)["']/.test(script) ? undefined : lineAt(script, needs);
  }
  const lines = commandsOf(script);
  const [starts, needs] = [STARTS, NEEDS_RUNNING].map((pattern) =>
    lines.findIndex((line) => pattern.test(line)),
  ) as [number, number];
  const hasFunctions = lines.some((line) => /^(?:function\s|[\w-]+\s*\(\))/.test(line));
  const isInFunction = hasFunctions && /^\s/.test(lines[needs] ?? '');
  return needs >= 0 && (starts < 0 || (needs < starts && !isInFunction)) ? needs + 1 : undefined;
}

const commandsOf = (script: string): string[] =>
  script.split('\n').map((line) => (/^\s*(?:echo|printf)\b[^|]*$/.test(line) ? '' : codeOf(line)));

const STOPS = new RegExp(String.raw`${DOCKER}(?:down|stop)\b`);
const STARTS_AGAIN = new RegExp(String.raw`${DOCKER}(?:up|deploy|start|restart)\b`);

/** Whether the last command that starts or stops services stops them. */
export function endsStopped({ script }: Pick<Runbook, 'script'>): boolean {
  const lines = commandsOf(script);
  // A trap may start them at the end, wherever it stands.
  if (/^\s*trap\s/m.test(script) && STARTS_AGAIN.test(script)) return false;
  return (
    lines.findLastIndex((line) => STOPS.test(line)) > lines.findLastIndex((line) => STARTS_AGAIN.test(line))
  );
}

/** Whether a command starts all services of a stack or project, and not only those that it names. */
export const startsAll = ({ script }: Pick<Runbook, 'script'>): boolean =>
  commandsOf(script).some((line) => STARTS.test(line) && !/\bup(?:\s+-\S+)*\s+["$a-z]/i.test(line));
