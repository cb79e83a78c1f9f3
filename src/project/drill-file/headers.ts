// The `headers` of an `http` expectation, as a drill file has them. No message about them repeats what may be a token.
import { z } from 'zod';

const text = z.string().trim().min(1);

const prefix = text.optional().describe('what comes before the value: `Bearer`, `token`, `session=`');

const HeaderValue = z.union([
  text.describe('a value that is not a secret'),
  z.strictObject({ command: text.describe('prints the value; runs on this machine, as typed'), prefix }),
  z.strictObject({ file: text, prefix }),
  z.strictObject({ env: text.describe('name of a variable'), prefix }),
]);
export type HeaderValue = z.infer<typeof HeaderValue>;

/** Any character that a name can't have: RFC 9110, section 5.6.2. */
const NOT_IN_NAME = /[^\w!#$%&'*+.^`|~-]/u;

export const Headers = z
  // First, since the message about a wrong value has its name in it.
  .preprocess(
    (written: Readonly<Record<string, HeaderValue>>, context) => {
      const message = findMistake(written);
      if (message !== undefined) context.addIssue({ code: 'custom', message, input: {} });
      return written;
    },
    z.record(z.string(), HeaderValue),
  )
  .describe('sent with the request, by name; a secret comes from a `command`, a `file` or `env`');
export type Headers = z.infer<typeof Headers>;

/** A whole line, as curl takes it, may stand where a name belongs. */
function findMistake(written: unknown): string | undefined {
  if (typeof written !== 'object' || written === null || Array.isArray(written))
    return 'expected a mapping, such as { Authorization: { prefix: Bearer, env: TOKEN } }';
  const seen = new Set<string>();
  for (const name of Object.keys(written)) {
    const wrong = NOT_IN_NAME.exec(name);
    if (name === '') return 'a header has no name';
    if (wrong)
      return `a header name can't contain ${JSON.stringify(wrong[0])} (found after "${name.slice(0, wrong.index)}")`;
    if (seen.has(name.toLowerCase())) return `${name} is set twice: header names are case-insensitive`;
    seen.add(name.toLowerCase());
  }
  return undefined;
}
