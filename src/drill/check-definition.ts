// Hashes the definition of a check. Evidence credits a check only with the faults that were detected under
// the same hash.
import { CHECK_RULES } from '../model/check-kinds.ts';
import type { Check } from '../model/check.ts';
import { keyedDigest } from '../support/keyed-digest.ts';
import { sha256 } from '../support/sha256.ts';
import { hasStoredData } from './current-run.ts';
import { codeOfFunction, hashRule } from './rule-digests.ts';

/**
 * Returns the SHA-256 of a check's `observe` function, its kind or name, and the source files of its rule. A
 * user's check has no rule files, so `covers` and `doesNotProve` count instead. Only the commit of the run
 * identifies the code that such a check calls.
 */
export function hashDefinition(check: Check): string {
  const { name, kind, required, doesNotProve, covers, aspect, mustDiffer } = check;
  const text = check.observe.toString() + (check.source ?? '');
  const rule = ruleOf(check);
  if (rule) return sha256(JSON.stringify([kind, codeOfFunction(text), hashRule(rule)]));
  const turned = mustDiffer ? ['must differ'] : [];
  if (Array.isArray(check.ruleFiles))
    return sha256(
      JSON.stringify([name, required, codeOfFunction(text), hashRule(check.ruleFiles), ...turned]),
    );
  // With production data, the report hides the drill's source because it may contain a password. A plain hash
  // would confirm a guess.
  const digest = hasStoredData() ? keyedDigest : sha256;
  return digest(JSON.stringify([name, required, doesNotProve, covers, aspect ?? null, text, ...turned]));
}

const RULES = new Map<unknown, readonly string[]>(Object.entries(CHECK_RULES));

/** Returns the source files of a built-in check's rule. Undefined for a user's check, whose `kind` may be anything. */
export const ruleOf = ({ kind, ruleFiles }: Check): readonly string[] | undefined =>
  typeof kind === 'string' ? (ruleFiles ?? RULES.get(kind)) : undefined;
