// What a reply says that it found. Of the user's data, it shows only the value that the expectation names.
import { formatAge, formatSeconds } from '../../../../support/clock.ts';

export const REPLIES = {
  noValue: 'no value',
  anyValue: 'a value',
  otherValue: 'another value',
  notNumber: 'a value that is not a number',
  notTime: 'a value that is not a time',
  /** @param seconds by which it is older than the backup */
  time: (seconds: number): string =>
    seconds <= 0 ? 'a time as new as the backup' : `a time ${formatAge(seconds)} older than the backup`,

  status: (status: number): string => `status ${status}`,
  pageLacksText: (status: number): string =>
    `status ${status}, but the response does not contain the expected text`,
  connected: 'it accepts them',
  notListening: (service: string, port: number): string => `nothing in ${service} listens on port ${port}`,
  noAnswer: 'no answer',

  succeeded: 'it succeeded',
  outputLacksText: 'an output without that text',

  skipped: 'the expectation was skipped',
  ended: (service: string): string => `${service} has ended`,
  notStarted: (service: string): string => `the runbook has not started ${service}`,
  crashedWhileRetrying: (seconds: number, error: string): string =>
    `retried for ${formatSeconds(seconds)}, but the service crashed: ${error}`,
  retried: (seconds: number, last: string): string =>
    `retried for ${formatSeconds(seconds)}; the last result was: ${last}`,
} as const;
