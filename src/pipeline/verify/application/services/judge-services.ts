// Whether the services run and answer. Those that did in an earlier drill have to, whatever the expectations ask.
import { count } from '../../../../support/count.ts';
import { sha256 } from '../../../../support/sha256.ts';
import { quoteLastError } from '../../../deploy/lives.ts';
import type { RestoredApplication } from '../application.ts';
import type { Finding, Judged, Past, Usual } from '../findings.ts';
import { type Front, isFailure, type Looked, SILENT } from './look.ts';
import { judgeSeen, type Seen, type Words } from './seen.ts';

export interface Judging {
  readonly application: Pick<RestoredApplication, 'whatMayLack'>;
  readonly past: Omit<Past, 'conclude'>;
  readonly lookAtEmpty: (doubtful: readonly Seen[]) => Promise<Looked | undefined>;
}

const OF_SERVICE: Words = {
  fails: (thing, reason) => `service "${thing}" does not run: ${reason}`,
  worseThanBefore: (thing) => `service "${thing}" ran in an earlier drill, but does not run now`,
  worseThanEmpty: (thing) =>
    `service "${thing}" does not run with the restored data, although it runs with empty volumes`,
};
const OF_PORT: Words = {
  worseThanBefore: (thing) => `${thing} was open in an earlier drill`,
  worseThanEmpty: (thing) =>
    `the port ${thing} stays closed after the restore, although it opens when the service starts with empty volumes`,
};
const OF_FRONT: Words = {
  worseThanBefore: (thing) => `${thing} answered in an earlier drill`,
  worseThanEmpty: () => 'the application fails with the restored data, although it works with empty volumes',
};

const isService = ({ key, service }: Seen): boolean => key === service.fullName;

/** What is down on empty volumes has no port to look at. */
const withDown = (doubtful: readonly Seen[], empty: Looked, seen: readonly Seen[]): Seen[] =>
  doubtful.map((one) => {
    const other = seen.find(({ key }) => key === one.key);
    const isLookedAt = empty.services.some(({ service }) => service.fullName === one.service.fullName);
    return other ?? { ...one, trouble: isLookedAt ? { reason: 'it does not get so far' } : one.trouble };
  });

export async function judgeServices(
  { services: seen }: Looked,
  { application, past, lookAtEmpty }: Judging,
): Promise<Judged> {
  const judged = await judgeSeen(seen, {
    application,
    past,
    wordsFor: (one) => (isService(one) ? OF_SERVICE : OF_PORT),
    async lookAtEmpty(doubtful) {
      const empty = await lookAtEmpty(doubtful);
      return empty && withDown(doubtful, empty, empty.services);
    },
  });
  const services = seen.filter(isService);
  const down = services.filter(({ trouble }) => trouble).map(({ thing }) => thing);
  const hasFault = judged.findings.some(({ is }) => is === 'fault');
  const open = judged.findings.filter(({ thing }) => down.includes(thing)).map(({ text }) => text);
  return {
    ...judged,
    // The ports of a service that is down stay as they were.
    usual: { ...past.usual, ...judged.usual },
    compared: open.length > 0 && !hasFault ? 0 : services.length,
    detail:
      services.length === 0
        ? 'the drill starts no service'
        : open.join('; ') || `${count(services.length, 'service')}, none of which restarts`,
  };
}

export async function judgeAnswers(
  { fronts, silent }: Looked,
  { application, past, lookAtEmpty }: Judging,
): Promise<Judged> {
  const judged = await judgeSeen(fronts, {
    application,
    past,
    wordsFor: () => OF_FRONT,
    async lookAtEmpty(doubtful) {
      const empty = await lookAtEmpty(doubtful);
      return empty && withDown(doubtful, empty, empty.fronts);
    },
  });
  const behind = fronts.map((front) =>
    judgePages(front, past, application.whatMayLack(front.service.fullName)),
  );
  const failing = judged.findings.map(({ text }) => text);
  const findings = [...judged.findings, ...behind.flatMap(({ finding }) => finding ?? [])];
  // A request that got no response can't fail.
  const pages = fronts
    .flatMap((front) => Object.values(front.pages))
    .filter((status) => status !== null).length;
  const isOpen = failing.length > 0 && findings.every(({ is }) => is !== 'fault');
  const isAnswering = (key: string): boolean =>
    fronts.some((front) => !front.trouble && key.startsWith(`${front.key} `));
  // What tonight has not reached stays known. Many services open another port at each start.
  const kept = Object.entries(past.usual).filter(([key, value]) => value !== SILENT && !isAnswering(key));
  return {
    findings,
    usual: Object.assign(
      Object.fromEntries([...kept.slice(-MOST_KEPT), ...silent.map((key) => [key, SILENT] as const)]),
      judged.usual,
      ...behind.map(({ usual }) => usual),
    ) as Usual,
    sound: [
      ...judged.sound,
      ...fronts.flatMap((front, index) => (front.trouble || behind[index]?.finding ? [] : pagesOf(front))),
    ],
    compared: isOpen ? 0 : fronts.length + pages,
    detail:
      fronts.length === 0
        ? 'no service has a port that speaks HTTP'
        : failing.join('; ') ||
          `requested / from ${fronts.map(({ thing }) => thing).join(', ')}, and ${count(pages, 'page or picture', 'pages and pictures')} that it links to`,
  };
}

const MOST_KEPT = 2000;
const ANSWERS = 'answers';
const pagesOf = ({ thing }: Seen): string => `pages of ${thing}`;

/** @param lacking what the service may need, and tonight has not: another night may have had it */
function judgePages(
  front: Front,
  past: Judging['past'],
  lacking: string | undefined,
): { readonly finding?: Finding; readonly usual: Usual } {
  const { key, thing, error } = front;
  const pages = Object.entries(front.pages).map(([path, status]) => ({
    key: `${key} ${sha256(path).slice(0, 8)}`,
    status,
  }));
  const failed = pages.filter(({ status }) => isFailure(status));
  const worse = lacking === undefined ? failed.filter((page) => past.usual[page.key] === ANSWERS) : [];
  const good = pages.filter(({ status }) => status !== null && status < 400);
  const usualWith = (others: typeof pages): Usual =>
    Object.fromEntries([...good, ...others].map((page) => [page.key, ANSWERS]));
  if (failed.length === 0) return { usual: usualWith([]) };
  const statuses = [...new Set(failed.map(({ status }) => status))].join(' or ');
  const same = failed.length === 1 ? 'the failing link' : `${worse.length} of the failing links`;
  const text = [
    `the site at ${thing} has ${count(failed.length, 'link')} that ${failed.length === 1 ? 'fails' : 'fail'} with status ${statuses} (${count(pages.length, 'link')} tested)`,
    worse.length > 0 ? `; ${same} worked in an earlier drill` : '',
    quoteLastError(error),
    lacking === undefined ? '' : `; ${lacking}`,
  ].join('');
  const finding = past.settle({
    thing: pagesOf(front),
    text,
    is: worse.length > 0 ? 'fault' : 'remark',
    number: worse.length,
  });
  return { finding, usual: usualWith(finding.is === 'fault' ? worse : []) };
}
