// Reads the values of the headers with which an `http` expectation signs in. They go into its request, and nowhere else.
import { shown } from '../../../support/redaction/shown-text.ts';
import { usage } from '../../../support/errors.ts';
import { decodeText } from '../../../support/decode-text.ts';
import { knowSecrets } from '../../../support/redaction/names.ts';
import { readValue } from '../../deploy/externals.ts';
import type { Expectation } from '../../../project/drill-file/definition.ts';
import type { Headers, HeaderValue } from '../../../project/drill-file/headers.ts';
import { labelExpectation } from './label.ts';

type Page = Extract<Expectation, { readonly http: string }>;
type Values = Readonly<Record<string, string>>;

/** A page is asked many times, and a command may ask a person. */
const read = new WeakMap<Headers, Promise<Values>>();

/** Reads them once for each drill that was loaded. @param base directory of the drill file @throws DrillError `usage`, without the value */
export async function readHeaders({ http, headers }: Page, base: string): Promise<Values> {
  if (!headers) return {};
  const readAll = async (): Promise<Values> => {
    const values: [string, string][] = [];
    for (const [name, written] of Object.entries(headers))
      values.push([
        name,
        await readHeader(
          `HTTP ${labelExpectation(shown('address', http))}, request header ${name}`,
          written,
          base,
        ),
      ]);
    return Object.fromEntries(values);
  };
  const values = read.get(headers) ?? readAll();
  read.set(headers, values);
  return values;
}

/** Reads those of all expectations, so that a mistake shows before anything starts. @throws as `readHeaders` */
export async function requireHeaders(expectations: readonly Expectation[], base: string): Promise<void> {
  for (const one of expectations) if ('http' in one) await readHeaders(one, base);
}

/** Returns what the expectations have for each header. */
export const headersOf = (expectations: readonly Expectation[]): HeaderValue[] =>
  expectations.flatMap((one) => ('http' in one ? Object.values(one.headers ?? {}) : []));

/** For the name of a question: the same page with other headers is another one. The digest is of what the drill file has. */
export function describeHeaders(headers: Headers = {}): string {
  const names = Object.keys(headers).join(', ');
  return names && `, when asked with ${names} ${shown('value', JSON.stringify(headers))}`;
}

async function readHeader(where: string, written: HeaderValue, base: string): Promise<string> {
  if (typeof written === 'string') return requireOneLine(where, written);
  const value = decodeText(await readValue(where, written, base), where).trim();
  if (value === '')
    throw usage(
      `${where} has an empty value`,
      'In the drill, this header takes its value from an environment variable, a file or a command. Make sure that this source provides a value that is not blank.',
    );
  knowSecrets([value]);
  const { prefix = '' } = written;
  // `Bearer <token>`, but `session=<id>`.
  return requireOneLine(where, /^$|=$/.test(prefix) ? prefix + value : `${prefix} ${value}`);
}

function requireOneLine(where: string, value: string): string {
  const [wrong] = /(?!\t)\p{Cc}/u.exec(value) ?? [];
  if (wrong === undefined) return value;
  throw usage(
    `${where} has ${'\r\n'.includes(wrong) ? 'a line break' : 'a control character'} in its value`,
    'A header value must be a single line. Remove the extra lines or control characters where the value is defined: in the drill file, or in the variable, file or command that the header refers to.',
  );
}
