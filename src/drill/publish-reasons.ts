// Selects the findings that a check's result may include. A user's check may wrap a built-in one and change
// or hide its texts, so a finding is included only if the result still shows its text.
import type { CheckResult, Observation } from '../model/check.ts';
import { type Finding, Message, Reason, redactParams, wholeOf } from '../model/finding.ts';
import { toReason } from '../model/observation.ts';
import { causesOf, DrillError } from '../support/errors.ts';

type Published = Pick<CheckResult, 'reasons' | 'message'>;

/** Returns the findings whose text the result shows, and its detail split into statement, cause and advice. */
export function publishReasons(seen: Observation, result: CheckResult): Published {
  const { subject, detail, differences, findings, excluded, comparison } = result;
  const shown = stringsIn([detail, differences, findings, excluded, comparison]);
  const isShown = (text: string): boolean => shown.some((one) => one.includes(text));
  // A drill's own check may have these properties in another shape.
  const reasons = (Array.isArray(seen.reasons) ? (seen.reasons as readonly Reason[]) : [])
    .filter((one) => Reason.safeParse(one).success && isShown(one.text))
    .filter(({ is }) => is !== 'fault' || result.result === 'fail')
    .map((one) => ({ ...(subject !== undefined && { subject }), ...redactParams(one) }));
  const { data: message } = Message.safeParse(seen.message);
  return {
    ...(reasons.length > 0 && { reasons }),
    ...(message && (message.advice ?? message.cause) && wholeOf(message) === detail && { message }),
  };
}

function stringsIn(value: unknown): string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(stringsIn) : [];
}

/** Returns the findings of an error that ended a drill, as far as the recorded reason shows their texts. */
export function reasonsOfError(
  error: unknown,
  { reason, blame }: { readonly reason: string; readonly blame: 'finding' | 'harness' },
): Pick<Published, 'reasons'> {
  const reasons = causesOf(error)
    .flatMap((one) => (one instanceof DrillError ? ((one.findings ?? []) as readonly Finding[]) : []))
    .filter(({ text }) => reason.includes(text))
    .map((one) => toReason(redactParams(one), blame === 'finding' ? 'fault' : 'doubt'));
  return reasons.length > 0 ? { reasons } : {};
}
