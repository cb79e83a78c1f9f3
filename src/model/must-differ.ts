// How results of `checks.mustDiffer` are recognised. Stored journals have these texts, so they must not change.
import type { CheckResult } from './check.ts';

export const MUST_DIFFER = { suffix: ' (must differ)', doesNotProve: 'why it differs' } as const;

export const isMustDiffer = ({ name, doesNotProve }: CheckResult): boolean =>
  name.endsWith(MUST_DIFFER.suffix) && doesNotProve === MUST_DIFFER.doesNotProve;
