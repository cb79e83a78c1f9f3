// The wording of the findings that any check can produce, such as a crash.
import { defineFindings } from '../model/finding.ts';
import { withScaleHint } from '../support/timeout-scale.ts';

export const found = defineFindings({
  'check-could-not-read': ({ error }: { error: string }) => error,
  'check-could-not-ask': ({ error }: { error: string }) => error,
  'check-crashed': ({ error, isTimeout }: { error: string; isTimeout: boolean }) => ({
    text: `the check itself failed: ${error}`,
    advice: isTimeout ? withScaleHint() : undefined,
  }),
  'nothing-to-compare': () => 'there was nothing to compare',
  'equal-but-must-differ': ({ compared }: { compared: number }) =>
    `${compared} compared, all equal, and they have to differ`,
});
