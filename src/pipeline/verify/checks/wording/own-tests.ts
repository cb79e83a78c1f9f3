// The words of the check that runs the team's own test suite.
import type { Check } from '../../../../model/check.ts';
import { defineFindings } from '../../../../model/finding.ts';
import { formatSeconds } from '../../../../support/clock.ts';

/** The last lines, already redacted. */
type Output = { readonly output: readonly string[] };

const SUITE = 'your test suite (`tests` in the drill file)';

export const TESTS = 'the tests';
export const PASSED = 'the tests passed';

export const describeFailure = (exitCode: number): string => `${SUITE} failed (exit code ${exitCode})`;

export const describeTimeout = (seconds: number): string =>
  `${SUITE} timed out after ${formatSeconds(seconds)}`;

export const describeUnstarted = (exitCode: number): string =>
  `${SUITE} could not start (exit code ${exitCode})`;

export const withLastLine = (text: string, lastLine: string | undefined): string =>
  lastLine === undefined ? text : `${text}; last line of output: ${lastLine}`;

export const found = defineFindings({
  'own-tests-failed': ({ exitCode, output }: Output & { exitCode: number }) =>
    [describeFailure(exitCode), ...output].join('\n'),
  'own-tests-timed-out': ({ timeoutSeconds, output }: Output & { timeoutSeconds: number }) =>
    [describeTimeout(timeoutSeconds), ...output].join('\n'),
  'own-tests-not-started': ({ exitCode, lastLine }: { exitCode: number; lastLine: string | undefined }) =>
    withLastLine(describeUnstarted(exitCode), lastLine),
});

/** @param command already redacted */
export const aboutTests = (service: string, command: string): Pick<Check, 'name' | 'doesNotProve'> => ({
  name: `tests in ${service}: ${command}`,
  doesNotProve: 'that the tests read the restored data: they may also pass without it',
});
