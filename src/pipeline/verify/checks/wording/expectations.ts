// The words of the check of each expectation, and of a drill that has none.
import type { Check } from '../../../../model/check.ts';
import { defineFindings } from '../../../../model/finding.ts';
import { USE_COMPOSE } from '../../../../project/compose/swarm-changes.ts';
import type { ProposedLine } from '../../expect/proposal.ts';
import { adviseExpectation, describeAbsent } from '../../expect/wording/advice.ts';

/** What an expectation got in place of the expected answer. */
export interface Outcome {
  /** The service that is not ready. Undefined if the expectation asks several: `result` names it then. */
  readonly subject?: string | undefined;
  readonly isServiceDown: boolean;
  readonly result: string;
}

const describeNotReady = (service: string | undefined, error: string): string =>
  `${service === undefined ? 'a service' : `service "${service}"`} is not ready: ${error}`;

export const describeOutcome = ({ subject, isServiceDown, result }: Outcome): string =>
  isServiceDown ? describeNotReady(subject, result) : result;

export const describeWrongAnswer = (result: string): string => `got ${result}`;

export const found = defineFindings({
  'expectation-not-met': ({ claim, result }: { claim: string; result: string }) =>
    `failed expectation: ${claim}; ${describeWrongAnswer(result)}`,
  'expectation-not-answered': ({ claim, error }: { claim: string; error: string }) =>
    `failed expectation: ${claim}; ${error}`,
  'expectation-service-not-ready': ({ subject, error }: { subject: string | undefined; error: string }) =>
    describeNotReady(subject, error),
  'expectation-not-asked': (params: Outcome & { hint: string }) =>
    `${describeOutcome(params)}; ${params.hint}`,
  'expectation-may-need-compose': (params: Outcome & { swarmDifference: string }) => ({
    text: describeOutcome(params),
    cause: params.swarmDifference,
    advice: USE_COMPOSE,
  }),
  'expectation-may-need-image': (params: Outcome & { image: string }) => ({
    text: describeOutcome(params),
    cause: `the service ran a substitute image, because ${params.image} could not be pulled`,
    advice: `Make the image ${params.image} available on this machine, and run the drill again. If the error remains with that image, look for missing or damaged data in the backup`,
  }),
  'expectation-may-need-password': (params: Outcome & { cause: string }) => ({
    text: describeOutcome(params),
    cause: params.cause,
  }),
  'expectation-may-need-restore-target': (params: Outcome & { missing: string }) =>
    `${describeOutcome(params)}; ${params.missing}`,
  'expectation-may-need-other-part': (params: Outcome & { targets: readonly string[] }) =>
    `${describeOutcome(params)}; ${describeAbsent(params.targets)}`,
  'drill-has-no-expectation': ({ proposal }: { proposal: ProposedLine | undefined }) => ({
    text: 'the drill has no expectation that tests the restored application',
    advice: adviseExpectation(proposal),
  }),
});

export const ABOUT_EXPECTATION: Pick<Check, 'doesNotProve'> = {
  doesNotProve: 'anything that the expectation does not ask',
};

export const ABOUT_NO_EXPECTATION: Pick<Check, 'name' | 'doesNotProve'> = {
  name: 'the stack can be used',
  doesNotProve: 'that a service can use its data: only an expectation tests that',
};
