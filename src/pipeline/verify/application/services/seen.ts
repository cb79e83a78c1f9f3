// One rule for a service that does not run or is unhealthy, a port that is closed, and a front page that fails: none is green until somebody
// accepts it. The lab has no internet, so only an earlier drill that did better blames the backup. Empty volumes help to find the cause.
import type { Finding as Coded } from '../../../../model/finding.ts';
import { sha256 } from '../../../../support/sha256.ts';
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import type { RestoredApplication } from '../application.ts';
import type { Finding, Past, Usual } from '../findings.ts';
import type { Evidence } from './wording.ts';

/** A service, a port or a front page. */
export interface Seen {
  /** Among what drills remember: `shop_web`, `shop_web:80`. */
  readonly key: string;
  /** As `accept` and messages call it: `web`, `web:80`. */
  readonly thing: string;
  readonly service: ServiceFacts;
  /** Undefined if it works. */
  readonly trouble: Trouble | undefined;
}

export interface Trouble {
  /** With the service's own error, if it has one. */
  readonly reason: string;
  /** What a failing health check printed, or the last error in the log of a service whose port is closed. */
  readonly error: string | undefined;
  /** Without evidence, its text is the reason. */
  readonly toFinding: (evidence: Evidence) => Coded;
  /** Set if empty volumes can't show more: nothing has started the service. */
  readonly isFinal?: true;
}

export const troubleOf = (toFinding: Trouble['toFinding'], error?: string): Trouble => ({
  reason: toFinding({}).text,
  error,
  toFinding,
});

/** What earlier drills have seen of it. */
export type Before = 'works' | 'fails' | 'unknown';

/** The history stores these texts. */
const [RUNS, FAILS] = ['runs', 'fails'];
/** Each kind of failure begins with `FAILS`. */
const FAILS_WITH_DATA = 'fails with data only';
/** Another image may do better. */
const failsAnyway = ({ image }: ServiceFacts): string =>
  `fails without data, too: ${sha256(image).slice(0, 8)}`;

export const beforeOf = (usual: Usual, key: string): Before =>
  usual[key] === RUNS ? 'works' : usual[key]?.startsWith(FAILS) ? 'fails' : 'unknown';

/** Whether it can start in the lab at all. If it has done so on empty volumes, it may only have been slow with the data. */
export const canStartOf = (usual: Usual, key: string): Before =>
  usual[key] === FAILS_WITH_DATA ? 'works' : beforeOf(usual, key);

interface Judging {
  readonly application: Pick<RestoredApplication, 'whatMayLack'>;
  readonly past: Omit<Past, 'conclude'>;
  /** Looks at the same on empty volumes; undefined if they can't be had. */
  readonly lookAtEmpty: (doubtful: readonly Seen[]) => Promise<readonly Seen[] | undefined>;
}

/** @returns a finding for each that does not work, and what the next drill has to know */
export async function judgeSeen(all: readonly Seen[], judging: Judging) {
  const { past, lookAtEmpty } = judging;
  const doubtful = all.filter((one) => needsEmpty(one, past));
  const empty = doubtful.length === 0 ? undefined : await lookAtEmpty(doubtful);
  const judged = all.map((one) => {
    // What is down on empty volumes has no port to look at.
    const worksOnEmpty = doubtful.includes(one)
      ? empty?.some(({ key, trouble }) => key === one.key && !trouble)
      : undefined;
    return { key: one.key, ...judgeOne(one, worksOnEmpty, judging) };
  });
  return {
    findings: judged.flatMap(({ finding }) => finding ?? []),
    usual: Object.fromEntries(judged.map(({ key, usual }) => [key, usual])),
    sound: all.flatMap(({ thing, trouble }) => (trouble ? [] : thing)),
  };
}

function needsEmpty({ key, thing, service, trouble }: Seen, { usual, settle }: Judging['past']): boolean {
  if (!trouble || trouble.isFinal || usual[key] === RUNS || usual[key] === failsAnyway(service)) return false;
  return settle({ ...trouble.toFinding({}), thing, is: 'doubt', number: 1 }).is !== 'remark';
}

/** @param worksOnEmpty undefined if that was not tried tonight */
function judgeOne(
  seen: Seen,
  worksOnEmpty: boolean | undefined,
  { application, past }: Judging,
): { readonly finding?: Finding; readonly usual: string } {
  const { key, thing, service, trouble } = seen;
  if (!trouble) return { usual: RUNS };
  const mayLack = application.whatMayLack(service.fullName);
  const settle = (is: Finding['is'], evidence: Evidence = {}): Finding =>
    past.settle({
      ...trouble.toFinding({ workedBefore: false, ...evidence, mayLack }),
      thing,
      is,
      number: 1,
    });
  if (past.usual[key] === RUNS) {
    const finding = settle(mayLack === undefined ? 'fault' : 'doubt', { workedBefore: true });
    return { finding, usual: finding.is === 'remark' ? FAILS : RUNS };
  }
  const known =
    worksOnEmpty === undefined
      ? (past.usual[key] ?? FAILS)
      : worksOnEmpty
        ? FAILS_WITH_DATA
        : failsAnyway(service);
  // That it fails on empty volumes, too, excuses nothing: so does a service whose key is in no backup.
  const worksOnEmptyVolumes = known === failsAnyway(service) ? false : worksOnEmpty;
  const finding = settle('doubt', worksOnEmptyVolumes === undefined ? {} : { worksOnEmptyVolumes });
  // Nobody wants to wait for what is accepted.
  return { finding, usual: finding.is === 'remark' && known === FAILS_WITH_DATA ? FAILS : known };
}
