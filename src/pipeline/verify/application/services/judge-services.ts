// Whether the services run and answer. Those that did in an earlier drill have to, whatever the expectations ask.
import { sha256 } from '../../../../support/sha256.ts';
import type { RestoredApplication } from '../application.ts';
import { type Finding, type Judged, notCheckedFor, type Past, type Usual } from '../findings.ts';
import { type Front, isFailure } from './fronts.ts';
import { type Looked, SILENT } from './look.ts';
import { judgeSeen, type Seen } from './seen.ts';
import { describeRequests, describeSteady, found } from './wording.ts';

export interface Judging {
  readonly application: Pick<RestoredApplication, 'whatMayLack'>;
  readonly past: Omit<Past, 'conclude'>;
  readonly lookAtEmpty: (doubtful: readonly Seen[]) => Promise<Looked | undefined>;
}

const isService = ({ key, service }: Seen): boolean => key === service.fullName;

export async function judgeServices(
  { services: seen }: Looked,
  { application, past, lookAtEmpty }: Judging,
): Promise<Judged> {
  const judged = await judgeSeen(seen, {
    application,
    past,
    lookAtEmpty: async (doubtful) => (await lookAtEmpty(doubtful))?.services,
  });
  const services = seen.filter(isService);
  const down = services.filter(({ trouble }) => trouble).map(({ thing }) => thing);
  const hasFault = judged.findings.some(({ is }) => is === 'fault');
  const open = judged.findings.filter(({ thing }) => down.includes(thing));
  const reasons = services.length === 0 ? [found('no-service-started', { isRestore: false })] : open;
  return {
    ...judged,
    // The ports of a service that is down stay as they were.
    usual: { ...past.usual, ...judged.usual },
    compared: open.length > 0 && !hasFault ? 0 : services.length,
    ...(reasons.length > 0 ? notCheckedFor(reasons) : { detail: describeSteady(services.length) }),
  };
}

export async function judgeAnswers(
  { fronts, silent }: Looked,
  { application, past, lookAtEmpty }: Judging,
): Promise<Judged> {
  const judged = await judgeSeen(fronts, {
    application,
    past,
    lookAtEmpty: async (doubtful) => (await lookAtEmpty(doubtful))?.fronts,
  });
  const behind = fronts.map((front) =>
    judgePages(front, past, application.whatMayLack(front.service.fullName)),
  );
  const reasons = fronts.length === 0 ? [found('no-http-port')] : judged.findings;
  const findings = [...judged.findings, ...behind.flatMap(({ finding }) => finding ?? [])];
  // A request that got no response can't fail.
  const pages = fronts
    .flatMap((front) => Object.values(front.pages))
    .filter((status) => status !== null).length;
  const isOpen = judged.findings.length > 0 && findings.every(({ is }) => is !== 'fault');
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
    ...(reasons.length > 0
      ? notCheckedFor(reasons)
      : {
          detail: describeRequests(
            fronts.map(({ thing }) => thing),
            pages,
          ),
        }),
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
  const { key, address, error } = front;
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
  const finding = past.settle({
    ...found('page-links-failing', {
      ...address,
      failingLinks: failed.length,
      testedLinks: pages.length,
      newlyFailingLinks: worse.length,
      statuses: [...new Set(failed.flatMap(({ status }) => status ?? []))],
      error,
      mayLack: lacking,
    }),
    thing: pagesOf(front),
    is: worse.length > 0 ? 'fault' : 'remark',
    number: worse.length,
  });
  return { finding, usual: usualWith(finding.is === 'fault' ? worse : []) };
}
