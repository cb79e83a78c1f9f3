// One rule for a service that does not run, a port that is closed, and a front page that fails. The lab has no internet, so none of them
// alone blames the backup: an earlier drill or the same services on empty volumes have to do better.
import { sha256 } from '../../../../support/sha256.ts';
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import type { RestoredApplication } from '../application.ts';
import type { Finding, Past, Usual } from '../findings.ts';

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
  /** The same for two failures that look alike. Undefined if two failures can't be told apart. */
  readonly mark?: string;
  /** Whether it asks a database before it fails: on empty volumes, that has no tables. */
  readonly usesDatabase?: boolean;
  /** Set if empty volumes can't show more: nothing has started the service. */
  readonly isFinal?: true;
}

/** What earlier drills have seen of it. */
export type Before = 'works' | 'fails' | 'unknown';

/** Released versions have written both. */
const [RUNS, FAILS] = ['runs', 'fails'];
/** Released versions read it as `FAILS`. */
const FAILS_WITH_DATA = 'fails with data only';
/** Another image may do better. */
const failsAnyway = ({ image }: ServiceFacts): string =>
  `fails without data, too: ${sha256(image).slice(0, 8)}`;

export const beforeOf = (usual: Usual, key: string): Before =>
  usual[key] === RUNS ? 'works' : usual[key]?.startsWith(FAILS) ? 'fails' : 'unknown';

/** Whether it can start in the lab at all. If it has done so on empty volumes, it may only have been slow with the data. */
export const canStartOf = (usual: Usual, key: string): Before =>
  usual[key] === FAILS_WITH_DATA ? 'works' : beforeOf(usual, key);

export interface Words {
  /** `service web does not run: <reason>`. Default: the reason alone, which already names a port or a page. */
  readonly fails?: (thing: string, reason: string) => string;
  /** `web ran in an earlier drill, but does not run now`. */
  readonly worseThanBefore: (thing: string) => string;
  /** `web does not run with the restored data, although it runs with empty volumes`. */
  readonly worseThanEmpty: (thing: string) => string;
}

interface Judging {
  readonly application: Pick<RestoredApplication, 'whatMayLack'>;
  readonly past: Omit<Past, 'conclude'>;
  readonly wordsFor: (seen: Seen) => Words;
  /** Looks at the same on empty volumes; undefined if they can't be had. */
  readonly lookAtEmpty: (doubtful: readonly Seen[]) => Promise<readonly Seen[] | undefined>;
}

/** @returns a finding for each that does not work, and what the next drill has to know */
export async function judgeSeen(all: readonly Seen[], judging: Judging) {
  const { past, lookAtEmpty } = judging;
  const doubtful = all.filter((one) => needsEmpty(one, past));
  const empty = doubtful.length === 0 ? undefined : await lookAtEmpty(doubtful);
  const judged = all.map((one) => {
    const onEmpty = doubtful.includes(one) ? empty?.find(({ key }) => key === one.key) : undefined;
    return { key: one.key, ...judgeOne(one, onEmpty, judging) };
  });
  return {
    findings: judged.flatMap(({ finding }) => finding ?? []),
    usual: Object.fromEntries(judged.map(({ key, usual }) => [key, usual])),
    sound: all.flatMap(({ thing, trouble }) => (trouble ? [] : thing)),
  };
}

function needsEmpty({ key, thing, service, trouble }: Seen, { usual, settle }: Judging['past']): boolean {
  if (!trouble || trouble.isFinal || usual[key] === RUNS || usual[key] === failsAnyway(service)) return false;
  return settle({ thing, text: '', is: 'doubt', number: 1 }).is !== 'remark';
}

function judgeOne(
  seen: Seen,
  onEmpty: Seen | undefined,
  { application, past, wordsFor }: Judging,
): { readonly finding?: Finding; readonly usual: string } {
  const { key, thing, service, trouble } = seen;
  if (!trouble) return { usual: RUNS };
  const lacking = application.whatMayLack(service.fullName);
  const reason = lacking === undefined ? trouble.reason : `${trouble.reason}; ${lacking}`;
  const words = wordsFor(seen);
  const found = (is: Finding['is'], text: string): Finding => past.settle({ thing, text, is, number: 1 });
  if (past.usual[key] === RUNS) {
    const finding = found(
      lacking === undefined ? 'fault' : 'doubt',
      `${words.worseThanBefore(thing)}: ${reason}`,
    );
    return { finding, usual: finding.is === 'remark' ? FAILS : RUNS };
  }
  const describe = (why: string): string => words.fails?.(thing, why) ?? why;
  const text = describe(reason);
  if (!onEmpty) {
    const accepted = found('doubt', text);
    const finding = accepted.is === 'remark' ? accepted : found('remark', text);
    // Nobody wants to wait for what is accepted.
    const isExcused = accepted.is === 'remark' && past.usual[key] === FAILS_WITH_DATA;
    return { finding, usual: isExcused ? FAILS : (past.usual[key] ?? FAILS) };
  }
  if (!onEmpty.trouble)
    return { finding: found('doubt', `${words.worseThanEmpty(thing)}: ${reason}`), usual: FAILS_WITH_DATA };
  // Only the same failure for the same reason shows that the lab is the cause.
  if (trouble.usesDatabase === true)
    return { finding: found('doubt', `${text}, after it queried its database`), usual: FAILS };
  if (onEmpty.trouble.mark !== trouble.mark)
    return { finding: found('doubt', `${text}; on empty volumes it fails in another way`), usual: FAILS };
  return {
    finding: found(
      'remark',
      `${describe(trouble.reason)}. The drill also tried it with empty volumes, and it failed in the same way. So the backup is not the cause, and the verdict is not affected${lacking === undefined ? '' : `; ${lacking}`}`,
    ),
    usual: failsAnyway(service),
  };
}
