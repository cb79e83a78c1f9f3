// Describes why a value does not fit its zod schema: the field, what was expected, and what it contains.
import { z } from 'zod';
import { isSecret } from './redaction/passwords.ts';

export type Issue = z.core.$ZodIssue;

/** For `safeParse`. Without `error`, a drill that calls `z.config` would change these messages: all copies of zod share their settings. */
export const WITH_DETAILS = { reportInput: true, error: z.locales.en().localeError };

/** @param error from parsing `WITH_DETAILS` */
export const listIssues = (error: z.ZodError): Issue[] => error.issues.flatMap(resolveUnion);

/** Returns e.g. `notify[0].kind`. */
export const formatPath = (path: readonly PropertyKey[]): string =>
  path
    .map((key) => (typeof key === 'number' ? `[${key}]` : `.${String(key)}`))
    .join('')
    .replace(/^\./, '');

export const describeIssue = (issue: Issue, { hideValues }: { readonly hideValues: boolean }): string =>
  `${issue.path.length > 0 ? `${formatPath(issue.path)}: ` : ''}${describeProblem(issue, hideValues)}`;

/** For options in a TypeScript drill, whose values may be secrets. */
export const describeOptionsError = (error: z.ZodError): string =>
  listIssues(error)
    .map((issue) => describeIssue(issue, { hideValues: true }))
    .join('; ');

/** A value that fits none of several shapes has one list of issues for each: the shortest is about the shape that was meant. */
function resolveUnion(issue: Issue): Issue[] {
  if (issue.code !== 'invalid_union') return [issue];
  const [closest = []] = issue.errors.toSorted((a, b) => a.length - b.length);
  if (closest.length === 0) return [issue];
  // None of the shapes has the field: what the first of them needs besides says nothing.
  const unknown = closest.filter(({ code }) => code === 'unrecognized_keys');
  return (unknown.length > 0 ? unknown : closest).map((inner) => ({
    ...inner,
    path: [...issue.path, ...inner.path],
  }));
}

function describeProblem(issue: Issue, hideValues: boolean): string {
  if (issue.code === 'unrecognized_keys')
    // In braces a comma begins a new field: `{ seconds: 1,5 }`.
    return `unknown field \`${issue.keys.join('`, `')}\`${issue.keys.every((key) => /^\d+\w*$/.test(key)) ? ': a comma ends the number here: write 1.5 or 2000' : ''}`;
  if (
    issue.code === 'invalid_type' &&
    issue.expected === 'object' &&
    issue.input === undefined &&
    issue.path.length > 0
  )
    return 'this field is missing';
  if (issue.code === 'invalid_union' && 'options' in issue && issue.options)
    return `expected one of ${issue.options.join(', ')}`;
  const isNumber = issue.code === 'invalid_type' && issue.expected === 'number';
  const expected = isNumber
    ? 'expected a number like 1.5'
    : issue.code === 'invalid_type' && issue.expected === 'record' && issue.path.length === 0
      ? 'expected a YAML mapping'
      : issue.message.replace(/, received .*$/, '').replace(/^Invalid/, 'invalid');
  if (hideValues || issue.path.some(isSecret)) return expected;
  const { input } = issue;
  // A rule about several fields has all of them as its input, and says itself which value is wrong.
  if (issue.code === 'custom' && typeof input === 'object') return expected;
  if (typeof input === 'object' && input !== null)
    return `${expected}, got ${Array.isArray(input) ? 'a list' : 'a mapping'}`;
  return `${expected}, got ${input === undefined ? 'nothing' : JSON.stringify(input)}`;
}
