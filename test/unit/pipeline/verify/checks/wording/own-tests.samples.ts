import type { found } from '../../../../../../src/pipeline/verify/checks/wording/own-tests.ts';
import type { Samples } from '../../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'own-tests-failed': [{ exitCode: 1, output: ['FAILED test_orders', '1 failed, 12 passed'] }],
  'own-tests-timed-out': [{ timeoutSeconds: 600, output: [] }],
  'own-tests-not-started': [
    { exitCode: 127, lastLine: 'sh: pytest: not found' },
    { exitCode: 126, lastLine: undefined },
  ],
};
