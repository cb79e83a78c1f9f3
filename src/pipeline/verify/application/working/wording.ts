// The words for what worked before the failure of a backup job drill, and does not work after it.
import { defineFindings } from '../../../../model/finding.ts';
import { count } from '../../../../support/count.ts';
import { quoteLastError } from '../../../deploy/lives.ts';

type OfService = { subject: string };
/** `error` is the last one in the log of the service. */
type AtPort = OfService & { port: number; error: string | undefined };

export const found = defineFindings({
  'service-not-back': ({ subject }: OfService) =>
    `service "${subject}" ran before the failure, but does not run now`,
  'recovery-failed-already': () => 'another check has shown that the application is not back',
  'port-not-back': ({ subject, port, error }: AtPort) =>
    `${subject}:${port} was open before the failure, but nothing listens on it now${quoteLastError(error)}`,
  'page-not-back': ({
    subject,
    port,
    error,
    before,
    status,
  }: AtPort & { before: number; status: number | null }) =>
    `${subject}:${port} returned status ${before} for the page / before the failure, but ${status === null ? 'does not answer' : `returns status ${status}`} now${quoteLastError(error)}`,
  'health-not-back': ({ subject, output }: OfService & { output: string | undefined }) =>
    `the health check of service "${subject}" passed before the failure, but fails now${output === undefined ? '' : ` (it printed: ${output})`}`,
});

export const IS_BACK = {
  name: 'the application works as before the failure',
  doesNotProve:
    'that the pages show the data, or anything about other pages than /: use `expect` to test that',
};

export const describeBack = (counts: Record<'services' | 'healthchecks' | 'pages', number>): string =>
  `${count(counts.services, 'service')}, ${count(counts.healthchecks, 'health check')} and ${count(counts.pages, 'front page')}`;
