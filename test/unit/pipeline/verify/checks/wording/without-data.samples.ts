import type { found } from '../../../../../../src/pipeline/verify/checks/wording/without-data.ts';
import type { Samples } from '../../../../../support/findings.ts';

const proposal = { line: '- { http: ":8080/TODO-page", contains: TODO-text }' };

export const samples: Samples<typeof found> = {
  'expectations-pass-without-data': [
    { expectations: 1, proposal },
    { expectations: 3, proposal },
  ],
  'expectations-check-only-files': [
    {
      expectations: [
        { claim: 'the number of files that match uploads/** should be at least 1', passesWithoutData: false },
        { claim: 'the response to GET :8080/ should have status 200', passesWithoutData: true },
      ],
      proposal,
    },
  ],
  'service-has-no-expectation': [
    {
      services: ['queue'],
      proposal: { line: '- { command: TODO-command, in: queue, at-least: 1 }', service: 'queue' },
    },
    { services: ['web', 'queue'], proposal: undefined },
  ],
  'upgraded-service-not-asked': [{ subject: 'web', image: 'shop/web:2', proposal }],
  'only-sql-data-restored': [],
};
