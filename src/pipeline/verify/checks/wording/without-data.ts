// The words of the checks that the expectations depend on the restored data, and the note about the file that keeps their result.
import type { Check } from '../../../../model/check.ts';
import { defineFindings } from '../../../../model/finding.ts';
import { count } from '../../../../support/count.ts';
import type { ProposedLine } from '../../expect/proposal.ts';
import { adviseExpectation } from '../../expect/wording/advice.ts';

type About = Pick<Check, 'name' | 'doesNotProve'>;
type Proposing = { readonly proposal: ProposedLine | undefined };
type Weak = { readonly claim: string; readonly passesWithoutData: boolean };

const describeWeak = ({ claim, passesWithoutData }: Weak): string =>
  `expectation "${claim}" ${passesWithoutData ? 'also passes without any data' : 'checks only that files exist'}`;

export const found = defineFindings({
  'expectations-pass-without-data': ({ expectations, proposal }: Proposing & { expectations: number }) => {
    const all =
      expectations === 1
        ? 'the only expectation of the drill also passes'
        : `all ${expectations} expectations also pass`;
    return {
      text: `${all} without any data, so nothing shows that the application can use the restored data`,
      advice: adviseExpectation(proposal),
    };
  },
  'expectations-check-only-files': (params: Proposing & { expectations: readonly Weak[] }) => ({
    text: `nothing shows that the application can use the restored data, because ${params.expectations.map(describeWeak).join(', and ')}`,
    advice: adviseExpectation(params.proposal),
  }),
  'service-has-no-expectation': ({ services, proposal }: Proposing & { services: readonly string[] }) => {
    const [noun, whose] = services.length === 1 ? ['service', 'its'] : ['services', 'their'];
    return {
      text: `no expectation checks that the ${noun} ${services.join(', ')} can read ${whose} data`,
      advice: proposal && adviseExpectation(proposal),
    };
  },
  'upgraded-service-not-asked': (params: Proposing & { subject: string; image: string }) => ({
    text: `nothing shows that ${params.image} can use the restored data, because no expectation that needs the data queries the service ${params.subject}`,
    advice: adviseExpectation(params.proposal),
  }),
  'only-sql-data-restored': () =>
    'does not apply, because all the restored files and dumps belong to SQL databases',
});

export const ABOUT_NEEDS_DATA: About = {
  name: 'the expectations depend on the restored data',
  doesNotProve:
    'that the expectations notice partly missing data, or that a command queries its service rather than only reading files',
};

export const describeProofs = (proofs: number, expectations: number): string =>
  `${proofs} of ${expectations} depend on a service with restored data`;

export const describeWorthless = (name: string): string => `${name} holds without any data`;

export const ABOUT_SERVICES_ASKED: About = {
  name: 'each non-SQL service with restored data has an expectation',
  doesNotProve: 'that they can use all of it',
};

export const ABOUT_UPGRADED_ASKED: About = {
  ...ABOUT_SERVICES_ASKED,
  name: 'each service with a new image has an expectation',
};

export const describeAsked = (services: number): string => count(services, 'service');

/** An expectation with its position under `expect`, from 1. */
type Numbered = { readonly entry: number; readonly claim: string };

/** @param passed undefined if none passed on empty volumes */
export function describeKeptProof(file: string, passed: readonly Numbered[] | undefined): string {
  const test = 'note: as an extra test, your expectations were also run on empty volumes.';
  const commit = `Commit ${file}, which saves this result, so that later runs need not repeat the test`;
  if (!passed) return `${test} All of them failed there, as they should. ${commit}`;
  return [
    `${test} The following passed without any data:`,
    ...passed.map(({ entry, claim }) => `  - entry ${entry} under \`expect\`: ${claim}`),
    '  Such an expectation proves nothing about the backup. That is fine if it only tests that a service is up. If it should test the data, make it stricter.',
    `  ${commit}`,
  ].join('\n');
}
