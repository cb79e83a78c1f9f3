// The sentences of the checks that the services run and answer.
import { defineFindings } from '../../../../model/finding.ts';
import { count } from '../../../../support/count.ts';
import { quoteLastError } from '../../../deploy/lives.ts';

/** What a failure was compared with. All are absent if it was not compared, as in a real restore. */
export interface Evidence {
  /** In an earlier drill. */
  readonly workedBefore?: boolean;
  readonly worksOnEmptyVolumes?: boolean;
  /** What the drill did not restore, and the service may need. */
  readonly mayLack?: string | undefined;
}

export interface Address {
  /** The service. */
  readonly subject: string;
  readonly port: number;
}

interface AtPort extends Address, Evidence {
  /** The last one in the log of the service. */
  readonly error: string | undefined;
}

interface Links extends Address, Pick<AtPort, 'error' | 'mayLack'> {
  readonly failingLinks: number;
  readonly testedLinks: number;
  /** Of the failing ones: how many worked in an earlier drill. */
  readonly newlyFailingLinks: number;
  readonly statuses: readonly number[];
}

export const found = defineFindings({
  'service-not-running': (params: Evidence & { subject: string; error: string }) =>
    describeService(params, params.error),
  'service-not-started-by-runbook': (params: Evidence & { subject: string }) =>
    describeService(params, `the runbook has not started ${params.subject}`),
  'service-unhealthy': (params: Evidence & Pick<AtPort, 'subject' | 'error'>) =>
    withEvidence(
      `the healthcheck of service "${params.subject}" fails${quoteLastError(params.error)}`,
      params,
      {
        worseThanBefore: `service "${params.subject}" was healthy in an earlier drill`,
        worseThanEmpty: `service "${params.subject}" is unhealthy with the restored data, although it is healthy with empty volumes`,
      },
    ),
  'port-not-listening': (params: AtPort & { passedDeadline: string | undefined }) => {
    const { passedDeadline, error } = params;
    const at = describeAddress(params);
    const overdue = passedDeadline === undefined ? '' : `, and ${passedDeadline} is over`;
    return withEvidence(`nothing listens on ${at}${overdue}${quoteLastError(error)}`, params, {
      worseThanBefore: `${at} was open in an earlier drill`,
      worseThanEmpty: `the port ${at} stays closed after the restore, although it opens when the service starts with empty volumes`,
    });
  },
  'front-page-not-answering': (params: AtPort) =>
    describeFront(params, `${describeAddress(params)} does not answer${quoteLastError(params.error)}`),
  'front-page-failing': (params: AtPort & { status: number }) =>
    describeFront(
      params,
      `${describeAddress(params)} returns status ${params.status} for the page /${quoteLastError(params.error)}`,
    ),
  'page-links-failing': (params: Links) => {
    const { failingLinks, testedLinks, newlyFailingLinks, statuses, error } = params;
    const same = failingLinks === 1 ? 'the failing link' : `${newlyFailingLinks} of the failing links`;
    return [
      `the site at ${describeAddress(params)} has ${count(failingLinks, 'link')} that ${failingLinks === 1 ? 'fails' : 'fail'} with status ${statuses.join(' or ')} (${count(testedLinks, 'link')} tested)`,
      newlyFailingLinks > 0 ? `; ${same} worked in an earlier drill` : '',
      quoteLastError(error),
      describeLack(params),
    ].join('');
  },
  'no-service-started': ({ isRestore }: { isRestore: boolean }) =>
    isRestore ? 'the restore has started no service' : 'the drill starts no service',
  'no-http-port': () => 'no service has a port that speaks HTTP',
  'service-not-back': ({ subject }: { subject: string }) =>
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
  'health-not-back': ({ subject, output }: { subject: string; output: string | undefined }) =>
    `the health check of service "${subject}" passed before the failure, but fails now${output === undefined ? '' : ` (it printed: ${output})`}`,
});

const describeAddress = ({ subject, port }: Address): string => `${subject}:${port}`;
const describeLack = ({ mayLack }: Evidence): string => (mayLack === undefined ? '' : `; ${mayLack}`);

const describeService = ({ subject, ...evidence }: Evidence & { subject: string }, reason: string): string =>
  withEvidence(reason, evidence, {
    fails: `service "${subject}" does not run`,
    worseThanBefore: `service "${subject}" ran in an earlier drill, but does not run now`,
    worseThanEmpty: `service "${subject}" does not run with the restored data, although it runs with empty volumes`,
  });

export const describeFront = (params: Address & Evidence, reason: string): string =>
  withEvidence(reason, params, {
    worseThanBefore: `${describeAddress(params)} answered in an earlier drill`,
    worseThanEmpty: 'the application fails with the restored data, although it works with empty volumes',
  });

/** What stands before the reason. */
interface Openings {
  /** Default: nothing, because the reason already names a port or a page. */
  readonly fails?: string;
  readonly worseThanBefore: string;
  readonly worseThanEmpty: string;
}

function withEvidence(reason: string, evidence: Evidence, openings: Openings): string {
  const { workedBefore, worksOnEmptyVolumes } = evidence;
  if (workedBefore === undefined) return reason;
  const lack = describeLack(evidence);
  if (workedBefore) return `${openings.worseThanBefore}: ${reason}${lack}`;
  if (worksOnEmptyVolumes) return `${openings.worseThanEmpty}: ${reason}${lack}`;
  const fails = openings.fails === undefined ? reason : `${openings.fails}: ${reason}`;
  return `${fails}${lack}${worksOnEmptyVolumes === false ? '; it fails on empty volumes too' : ''}`;
}

export const describeEnded = (service: string): string => `${service} has ended`;
export const describeEndedAgain = (service: string): string =>
  `${service} has exited twice while the drill was checking it`;
export const describePossibleCause = (missing: string): string => `a possible cause is that ${missing}`;
export const describeFailingPage = (page: string, status: number | null): string =>
  `${page}: status ${status}`;

export const describeUp = (services: number): string => count(services, 'service');
export const describeSteady = (services: number): string =>
  `${count(services, 'service')}, none of which restarts`;
export const describeRequests = (fronts: readonly string[], pages: number): string =>
  `requested / from ${fronts.join(', ')}${pages === 0 ? '' : `, and ${count(pages, 'page or picture', 'pages and pictures')} that it links to`}`;

export const IS_BACK = {
  name: 'the application works as before the failure',
  doesNotProve:
    'that the pages show the data, or anything about other pages than /: use `expect` to test that',
};

export const describeBack = (counts: Record<'services' | 'healthchecks' | 'pages', number>): string =>
  `${count(counts.services, 'service')}, ${count(counts.healthchecks, 'health check')} and ${count(counts.pages, 'front page')}`;
