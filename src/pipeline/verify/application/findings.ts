// What the checks of an application have found: with what earlier drills knew, and what somebody has accepted, it becomes an observation.
import { acceptCommand, matchesPattern, readAccepted } from '../trends/accepted.ts';
import { type CheckNight, readCheckNights, rememberCheckNight } from '../trends/check-nights.ts';
import { isSameName, storedName } from '../trends/directory-names.ts';
import { contentsFile } from '../trends/remembered.ts';
import { toDrillFile } from '../../../drill/file-name.ts';
import { found } from '../../../drill/wording.ts';
import { isWide } from '../../../formats/wide-acceptances.ts';
import type { Exclusion, FindingFact, Observation } from '../../../model/check.ts';
import type { Accepted } from '../../../model/contents.ts';
import { type Finding as Coded, joinMessages, statementOf, wholeOf } from '../../../model/finding.ts';
import { type Listed, notChecked, observed, unproven } from '../../../model/observation.ts';
import { utcNow } from '../../../support/clock.ts';
import { asInProduction } from './excuse.ts';
import { describeAccepted } from './wording/checks.ts';

export interface Finding extends Coded {
  /** What `accept` calls it: `attachment.uuid`, `web:80`. */
  readonly thing: string;
  readonly is: FindingFact['is'];
  /** How much is wrong. */
  readonly number: number;
  /** An acceptance of so many covers it. Default: `number`. */
  readonly coveredBy?: number;
  /** The same for a wide acceptance: see `isWide`. Default: `coveredBy`. */
  readonly coveredByWide?: number;
}

/** Returns a `Past` that also turns the findings into remarks that production shares. */
export const excusing = (past: Past, isShared: (finding: Finding) => boolean): Past => ({
  ...past,
  settle: (finding) =>
    finding.is !== 'remark' && isShared(finding) ? asInProduction(finding) : past.settle(finding),
});

/** Where the drills of one file keep what they know. */
export interface Remembering {
  readonly drillFile: string;
  /** The directory of all runs; undefined: nothing is known, and nothing is kept. */
  readonly reports: string | undefined;
  /** Whether tonight says nothing about later nights, as with an older backup. */
  readonly isAside?: boolean;
  /** Whether this is an upgrade rehearsal, which keeps nothing, and so has nothing to accept. */
  readonly isUpgrade?: boolean;
}

/** What a check notes for the next drill, by thing. No name of a file or a page is in it. */
export type Usual = Readonly<Record<string, string>>;

export interface Judged {
  readonly findings: readonly Finding[];
  readonly usual: Usual;
  /** Things of which nothing is wrong tonight: what was accepted of them before is over. */
  readonly sound?: readonly string[];
  readonly compared: number;
  /** What was seen, for a check that passes, or that had nothing to compare. */
  readonly detail: string;
  /** `detail` as data, if nothing was compared. */
  readonly whyNotChecked?: readonly Coded[];
  readonly excluded?: readonly Exclusion[];
}

export type Detail = Pick<Judged, 'detail' | 'whyNotChecked'>;

/** Returns the detail of a check that has compared nothing. */
export const notCheckedFor = (reasons: readonly Coded[]): Detail => ({
  detail: wholeOf(joinMessages(reasons)),
  whyNotChecked: reasons,
});

/** What earlier drills know about the subject of one check. */
export interface Past {
  readonly usual: Usual;
  /** Whether they ran with the old images, and this drill rehearses new ones. */
  readonly isUpgrade: boolean;
  /** Returns the finding as a remark if somebody has accepted it. */
  readonly settle: (finding: Finding) => Finding;
  /** Keeps tonight for the next drill, and for `accept`. */
  readonly conclude: (judged: Judged) => Promise<Observation>;
}

/** @param subject its name among the contents; with a slash in front, no service or volume has it */
export async function readPast(
  subject: string,
  { drillFile, reports, isAside, isUpgrade = false }: Remembering,
): Promise<Past> {
  const drill = toDrillFile(drillFile).name;
  const file = reports && contentsFile(reports, drill);
  // The comparison with production looks at everything each night, so a loss that it does not find is over.
  const isComplete = subject.startsWith('/production/');
  const nights = file === undefined ? [] : await readCheckNights(file, subject);
  const all = (await readAccepted(drillFile)).filter(({ of }) => of === subject);
  const accepted = all.filter((one) => one.recurring !== undefined || !isOver(one, nights));
  const owner = { of: subject, kind: 'flaws' } as const;
  const acceptedOnce = all.flatMap(({ once, name }) => (once ? name : []));
  return {
    usual: nights.at(-1)?.usual ?? {},
    isUpgrade,
    settle(finding) {
      const consent = accepted.findLast((one) => covers(one, finding));
      return consent && finding.is !== 'remark' ? asAccepted(finding, consent) : finding;
    },
    async conclude(judged) {
      if (isUpgrade) return observe(judged);
      const isAbsent = (name: string): boolean =>
        !judged.findings.some(({ thing }) => isSameName(owner, thing, name));
      const over = isComplete && judged.compared > 0 ? acceptedOnce.filter(isAbsent) : [];
      const sound = [...(judged.sound ?? []), ...over];
      const store = (thing: string): string => storedName(owner, thing);
      if (file !== undefined && isAside !== true)
        await rememberCheckNight(file, subject, toNight({ ...judged, sound }, store));
      return observe(judged, (thing) => acceptCommand(drill, store(thing), reports));
    },
  };
}

function covers(consent: Accepted, finding: Finding): boolean {
  const { thing, number, coveredBy = number, coveredByWide = coveredBy } = finding;
  if (consent.recurring !== undefined)
    return matchesPattern(consent.recurring, thing) || isSameName(consent, consent.recurring, thing);
  return (
    isSameName(consent, consent.name, thing) &&
    (isWide(consent) ? coveredByWide : coveredBy) <= (consent.now ?? 0)
  );
}

const asAccepted = (finding: Finding, { because }: Accepted): Finding => ({
  ...finding,
  is: 'remark',
  params: { ...finding.params, acceptedBecause: because },
  text: describeAccepted(statementOf(finding), because),
  cause: undefined,
  advice: undefined,
});

const isOver = (consent: Accepted, nights: readonly CheckNight[]): boolean =>
  nights.some(
    ({ checkedAt, sound }) =>
      checkedAt > consent.takenAt && sound.some((thing) => isSameName(consent, consent.name, thing)),
  );

const toNight = ({ findings, usual, sound = [] }: Judged, store: (thing: string) => string): CheckNight => ({
  checkedAt: utcNow(),
  usual,
  sound: sound.map(store),
  open: findings
    .filter(({ is }) => is !== 'remark')
    .map(({ thing, number }) => ({ thing: store(thing), number })),
});

/** More of them would only repeat each other. */
const MOST = 50;
const WORST_FIRST = { fault: 0, doubt: 1, remark: 2 };

function observe(judged: Judged, accept?: (thing: string) => string): Observation {
  const { compared, detail, whyNotChecked = [], excluded = [] } = judged;
  const findings = judged.findings
    .toSorted((a, b) => WORST_FIRST[a.is] - WORST_FIRST[b.is])
    .slice(0, MOST)
    .map(({ thing, ...one }): Listed => ({
      ...one,
      ...(one.is !== 'remark' && accept && { accept: accept(thing) }),
    }));
  const faults = findings.filter(({ is }) => is === 'fault');
  const doubts = findings.filter(({ is }) => is === 'doubt');
  if (faults[0]) return observed({ compared, differences: faults, detail: faults[0], excluded, findings });
  if (doubts.length > 0) return unproven(doubts, { findings });
  if (compared > 0) return observed({ compared, differences: [], detail, excluded, findings });
  const [reason = found('nothing-to-compare'), ...others] = whyNotChecked;
  return notChecked(reason, { detail: joinMessages([reason, ...others]), findings });
}
