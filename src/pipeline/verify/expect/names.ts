// The names of expectations. They identify a check in the ledger and in the kept proof, so they can't be reworded.
import { shown } from '../../../support/redaction/shown-text.ts';
import type { Headers } from '../../../project/drill-file/headers.ts';
import { formatAge } from '../../../support/clock.ts';
import { describeHeaders } from './header-values.ts';
import type { Bounds } from './question.ts';

export interface Command {
  readonly service: string;
  /** Already redacted. */
  readonly asked: string;
  readonly bounds: Bounds;
  readonly contains: string | undefined;
}

export interface Counting {
  readonly service: string;
  readonly pattern: string;
  readonly unit: string;
  readonly bounds: Bounds;
}

/** Returns what is expected, in words. */
export function describeBounds(bounds: Bounds): string {
  const { 'at-least': least, 'at-most': most, equals, 'not-older-than': age } = bounds;
  return [
    ...(least === undefined ? [] : [`at least ${least}`]),
    ...(most === undefined ? [] : [`at most ${most}`]),
    ...(equals === undefined
      ? []
      : [`equal to ${typeof equals === 'number' ? equals : shown('value', equals)}`]),
    ...(age === undefined ? [] : [`not older than ${formatAge(age)}`]),
  ].join(', ');
}

const named = (text: string, bounds: string): string => (bounds === '' ? text : `${text}: ${bounds}`);

const describeText = (contains: string | undefined, before = ', '): string =>
  contains === undefined ? '' : `${before}with ${shown('value', contains)}`;

/** @param asked already redacted @param place service and database, as far as the drill file names them */
export const nameQuery = (asked: string, place: string, bounds: Bounds): string =>
  named(place === '' ? asked : `${place}: ${asked}`, describeBounds(bounds));

export const namePage = (address: string, status: number, contains?: string, headers?: Headers): string =>
  `${shown('address', address)} answers with status ${status}${describeText(contains)}${describeHeaders(headers)}`;

export const namePort = (address: string): string => `${shown('address', address)} accepts connections`;

/** @param asked already redacted */
export const nameFiles = (asked: string, bounds: Bounds): string => named(asked, describeBounds(bounds));

export function nameCommand({ service, asked, bounds, contains }: Command): string {
  const said = [describeBounds(bounds), describeText(contains, '')].filter(Boolean);
  return named(`${service}: ${asked}`, said.join(', ') || 'succeeds');
}

export const nameCount = ({ service, pattern, unit, bounds }: Counting): string =>
  named(`${service}: ${pattern === '*' ? `all ${unit}` : `${unit} of ${pattern}`}`, describeBounds(bounds));
