// Makes the observation of a built-in check from its findings. An observation has them twice: as data, and as the texts that users' code reads.
import { findMessage } from './check-messages.ts';
import type { FindingFact, Observation } from './check.ts';
import {
  type Advice,
  type Finding,
  joinMessages,
  mapStrings,
  type Message,
  partsOf,
  type Reason,
  rewordReason,
  toMessage,
  wholeOf,
  withAdvice,
} from './finding.ts';

type Compared = Extract<Observation, { readonly compared: number }>;
type Unproven = Extract<Observation, { readonly unproven: string }>;

/** A finding for the first screen of the report. */
export type Listed = Finding & Omit<FindingFact, 'text'>;

interface Beside {
  readonly findings?: readonly Listed[] | undefined;
  /** Findings whose sentences stand elsewhere in the observation, such as in `excluded` or `comparison`. */
  readonly remarks?: readonly Finding[] | undefined;
}

type Made = 'differences' | 'detail' | 'findings' | 'reasons' | 'message' | 'unproven' | 'isOpen';

interface Comparison extends Omit<Compared, Made>, Beside {
  /** None for a check that passes. */
  readonly differences: readonly Finding[];
  readonly detail?: Message | string | undefined;
}

interface Open extends Omit<Unproven, Made>, Beside {
  /** Default: the doubts, one after the other. It has to show the text of each. */
  readonly detail?: Message | undefined;
}

/** For a check that has compared something. */
export function observed({ differences, detail, findings, remarks, ...rest }: Comparison): Observation {
  const message = detail === undefined ? undefined : toMessage(detail);
  return {
    ...rest,
    differences: differences.map(wholeOf),
    ...(message && { detail: wholeOf(message), message }),
    ...withReasons(differences, 'fault', { findings, remarks }),
  };
}

/** For a check that could not tell whether the restore is good. */
export const unproven = (doubts: Finding | readonly Finding[], more: Open = {}): Observation =>
  leftOpen([doubts].flat(), 'doubt', more);

/** For an automatic check that does not apply to this application. */
export const notChecked = (reason: Finding, more: Open = {}): Observation => ({
  ...leftOpen([reason], 'not-checked', more),
  isOpen: true,
});

function leftOpen(main: readonly Finding[], is: Reason['is'], more: Open): Unproven {
  const { detail, findings, remarks, ...rest } = more;
  const message = detail ? partsOf(detail) : joinMessages(main);
  return { ...rest, unproven: wholeOf(message), message, ...withReasons(main, is, { findings, remarks }) };
}

function withReasons(
  main: readonly Finding[],
  is: Reason['is'],
  { findings, remarks = [] }: Beside,
): Pick<Observation, 'reasons' | 'findings'> {
  const all = [
    ...main.map((one) => toReason(one, is)),
    ...(findings ?? []).map((one) => toReason(one, one.is)),
    ...remarks.map((one) => toReason(one, 'remark')),
  ];
  const toFact = ({ is: weight, accept, ...one }: Listed): FindingFact => ({
    text: wholeOf(one),
    is: weight,
    ...(accept !== undefined && { accept }),
  });
  return {
    reasons: [...new Map(all.map((one) => [`${one.is} ${one.code} ${wholeOf(one)}`, one])).values()],
    ...(findings && { findings: findings.map(toFact) }),
  };
}

export function toReason(finding: Finding, is: Reason['is']): Reason {
  const { code, subject, params } = finding;
  return { code, ...(subject !== undefined && { subject }), params, is, ...partsOf(finding) };
}

/** Adds the advice to the reason why a check is unproven, and to each of its doubts: views show these in place of the reason. */
export function adviseOnDoubts(seen: Observation, advice: Advice): Observation {
  if (!('unproven' in seen) || seen.isOpen) return seen;
  const { findings, reasons = [] } = seen;
  const advise = (whole: string): Message => withAdvice(findMessage(seen, whole) ?? { text: whole }, advice);
  const message = advise(seen.unproven);
  return {
    ...seen,
    unproven: wholeOf(message),
    message,
    reasons: reasons.map((one) => (one.is === 'doubt' ? withAdvice(one, advice) : one)),
    ...(findings && {
      findings: findings.map((one) =>
        one.is === 'doubt' ? { ...one, text: wholeOf(advise(one.text)) } : one,
      ),
    }),
  };
}

/** Changes the words of what a check has seen. */
export function rewordObservation(seen: Observation, reword: (text: string) => string): Observation {
  const { message, reasons } = seen;
  const data = {
    ...(message && { message: mapStrings(message, reword) }),
    ...(reasons && { reasons: reasons.map((one) => rewordReason(one, reword)) }),
  };
  if ('unproven' in seen) return { ...seen, ...data, unproven: reword(seen.unproven) };
  const { differences, detail } = seen;
  return {
    ...seen,
    ...data,
    differences: differences.map(reword),
    ...(detail !== undefined && { detail: reword(detail) }),
  };
}
