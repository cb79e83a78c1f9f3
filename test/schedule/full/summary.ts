// What `.ci/full` prints at its end.
import { latestOf, type Result } from './results.ts';

const SLOWEST = 10;

/** @param names of all selected files and steps */
export function summarise(
  names: readonly string[],
  results: readonly Result[],
  revision: string,
): { text: string; passed: boolean } {
  const latest = latestOf(results);
  const ended = names.flatMap((name) => latest.get(name) ?? []);
  const failed = ended.filter(({ passed }) => !passed);
  const missing = names.filter((name) => !latest.has(name));
  const retried = ended.filter(
    (one) =>
      one.passed &&
      results.some((other) => other.name === one.name && other.revision === one.revision && !other.passed),
  );
  const earlier = ended.filter((one) => one.revision !== revision);
  const section = (title: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : [`== ${title}`, ...lines.map((line) => `  ${line}`)];
  const slowest = ended.toSorted((a, b) => b.seconds - a.seconds).slice(0, SLOWEST);
  const minutes = Math.round(ended.reduce((sum, { seconds }) => sum + seconds, 0) / 60);
  const lines = [
    ...section(
      'slowest',
      slowest.map(({ name, seconds }) => `${seconds.toFixed(0).padStart(5)} s  ${name}`),
    ),
    ...section(
      'skipped tests',
      ended.flatMap(({ name, skipped }) => skipped.map((test) => `${name}: ${test}`)),
    ),
    ...section(
      'passed only when run again',
      retried.map(({ name }) => name),
    ),
    ...section(
      'failed',
      failed.map(({ name }) => name),
    ),
    `${ended.length - failed.length} passed, ${failed.length} failed, ${missing.length} not run; ${minutes} min, added up over all files`,
    ...(earlier.length > 0 ? [`${earlier.length} of these results are from earlier revisions`] : []),
  ];
  return { text: lines.join('\n'), passed: failed.length + missing.length === 0 };
}
