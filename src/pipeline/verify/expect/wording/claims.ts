// Each kind of expectation as a sentence, for messages. `asked` is its query, pattern or command, already redacted.
import { shown } from '../../../../support/redaction/shown-text.ts';
import type { Headers } from '../../../../project/drill-file/headers.ts';
import { describeHeaders } from '../header-values.ts';
import { type Command, type Counting, describeBounds } from '../names.ts';
import type { Bounds } from '../question.ts';

/** Returns e.g. `should be at least 1`, or undefined if nothing is required. */
const should = (...requirements: readonly (string | false)[]): string | undefined =>
  requirements.some(Boolean) ? `should ${requirements.filter(Boolean).join(', and ')}` : undefined;

const be = (bounds: Bounds): string | false =>
  describeBounds(bounds) !== '' && `be ${describeBounds(bounds)}`;

const contain = (text: string | undefined): string | false =>
  text !== undefined && `contain the text ${shown('value', text)}`;

export const claimQuery = (
  asked: string,
  { service, database }: { readonly service: string; readonly database: string | undefined },
  bounds: Bounds,
): string =>
  `the result of \`${asked}\` in ${database === undefined ? '' : `the database ${database} of `}the service \`${service}\` ${should(be(bounds)) ?? 'should have a value'}`;

export const claimPage = (address: string, status: number, contains?: string, headers?: Headers): string =>
  `the response to GET ${shown('address', address)} ${should(`have status ${status}`, contain(contains))}${describeHeaders(headers)}`;

export const claimPort = (address: string): string =>
  `the address ${shown('address', address)} should accept connections`;

export const claimFiles = (asked: string, number: Bounds, age: Bounds['not-older-than']): string =>
  `the number of files that match ${asked} should be ${describeBounds(number)}${age === undefined ? '' : `, and the newest should be ${describeBounds({ 'not-older-than': age })}`}`;

export function claimCommand({ service, asked, bounds, contains }: Command): string {
  const ran = `the command \`${asked}\` in the service \`${service}\``;
  const ofOutput = should(be(bounds), contain(contains));
  return ofOutput === undefined ? `${ran} should succeed` : `the output of ${ran} ${ofOutput}`;
}

export const claimCount = ({ service, pattern, unit, bounds }: Counting): string =>
  `the number of ${unit}${pattern === '*' ? '' : ` of ${pattern}`} in the service \`${service}\` should be ${describeBounds(bounds)}`;
