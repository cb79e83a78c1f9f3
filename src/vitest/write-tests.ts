// Writes the module that vitest runs in place of a drill's file: a test for each check, which has ended already.
import { basename } from 'node:path';
import { judge } from '../drill/verdict/verdict.ts';
import type { CheckResult } from '../model/check.ts';
import { statusOf } from '../pipeline/report/check-status.ts';
import type { Report } from '../pipeline/report/schema.ts';
import { asReachedHere } from '../support/project.ts';
import { verdictFactsOf } from '../pipeline/report/verdict-facts.ts';
import { lineOfCheck, lineOfDrill } from './lines.ts';

interface Test {
  readonly name: string;
  /** Of the drill's file, from 1. */
  readonly line: number;
  /** What it does, as code. */
  readonly body: string;
}

/** The name of the test for everything that is not a check. */
const AROUND = 'runs to its end, and meets its objectives';

/** The first line of the module. An error names the line of the drill, where vitest then points. */
const HEAD = `import { describe, test } from 'vitest'; function fail(message, place) { throw Object.assign(new Error(message), { stack: 'Error: ' + message + '\\n    at ' + place }); }`;

/** The tests of a drill that has not run. */
export const writeUnknownTests = (drill: string): string =>
  `import { test } from 'vitest'; test(${JSON.stringify(drill)}, () => {});`;

/**
 * Editors show a test on the line where `test` is called, so each call is on the line of its check.
 * @param reports of the drills that the file declares
 */
export function writeTests(file: string, reports: readonly Report[]): string {
  const lines: (string[] | undefined)[] = [[HEAD]];
  const write = (line: number, code: string): void => void (lines[line - 1] ??= []).push(code);
  for (const [index, report] of reports.entries()) {
    const tests = [...report.checks.map((check) => testOf(file, report, check)), testAround(file, report)];
    const calls = tests.map(({ name, line, body }, position) => {
      const call = `test${index}_${position}()`;
      write(line, `function ${call} { test(${JSON.stringify(name)}, (context) => { ${body} }); }`);
      return `${call};`;
    });
    write(lineOfDrill(report), `describe(${JSON.stringify(report.title)}, () => { ${calls.join(' ')} });`);
  }
  return Array.from(lines, (codes = []) => codes.join(' ')).join('\n');
}

function testOf(file: string, report: Report, check: CheckResult): Test {
  const { name, result, required, detail, differences } = check;
  const line = lineOfCheck(report, name);
  const unproven = `${statusOf(check)}: ${detail}`;
  if (result === 'pass') return { name, line, body: '' };
  if (result === 'unproven' && !required)
    return { name, line, body: `context.skip(${JSON.stringify(unproven)});` };
  // The first difference is mostly part of the detail.
  const others = differences.filter((difference) => !`${name}: ${detail}`.includes(difference));
  const message = result === 'fail' ? [detail, ...others] : [unproven];
  return { name, line, body: failure(message, placeIn(file, report, line)) };
}

/** What else the verdict depends on: an error that ended the drill, its objectives, the clean-up. */
function testAround(file: string, report: Report): Test {
  const { failure: ended, checks } = report;
  const { verdict, reason } = judge({
    ...verdictFactsOf(report),
    checks: checks.map((check) => ({ ...check, result: 'pass' })),
  });
  const line = lineOfDrill(report);
  if (verdict === 'recovered') return { name: AROUND, line, body: '' };
  const hint = ended?.hint === undefined ? [] : [`what to do: ${asReachedHere(ended.hint)}`];
  const place = placeIn(file, report, lineNamedIn(ended?.detail, file) ?? line);
  return { name: AROUND, line, body: failure([reason, ...hint], place) };
}

/** Returns the first line of the drill's file that an error names, e.g. in its stack. */
function lineNamedIn(detail = '', file: string): number | undefined {
  const [, after] = detail.split(`${basename(file)}:`, 2);
  return after === undefined ? undefined : Number.parseInt(after) || undefined;
}

const failure = (message: readonly string[], place: string): string =>
  `fail(${JSON.stringify(message.join('\n'))}, ${JSON.stringify(place)});`;

/** Returns it as in a stack: the column is that of the first character. */
function placeIn(file: string, { text }: Report, line: number): string {
  const column = (text.split('\n')[line - 1] ?? '').search(/\S|$/) + 1;
  return `${file}:${line}:${column}`;
}
