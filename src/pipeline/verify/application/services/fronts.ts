// Requests the front page of each port of a running service, and tells which of them fail.
import { noteInFull } from '../../../../support/redaction/in-full.ts';
import { readLastError, readLives } from '../../../deploy/lives.ts';
import type { Session } from '../../../deploy/session.ts';
import { type AskedPort, type Asking, askPages } from './ask-pages.ts';
import type { Looking, SeenService } from './look-at-service.ts';
import { probesOf, SERVER_ERROR } from './probes.ts';
import { type Before, type Seen, troubleOf } from './seen.ts';
import { type Address, describeFailingPage, found } from './wording.ts';

/** The page `/` of a port. */
export interface Front extends Seen {
  readonly address: Address;
  /** Null if the port does not answer in HTTP. */
  readonly status: number | null;
  /** Status by path, of those behind it. */
  readonly pages: Readonly<Record<string, number | null>>;
  /** The last error in the service's log, if one of them failed. */
  readonly error: string | undefined;
}

export const isFailure = (status: number | null): boolean => status !== null && status >= SERVER_ERROR;

export type OfPages = Pick<Asking, 'withPages'> &
  Pick<Looking, 'deadlines'> & { readonly before: (key: string, port: number) => Before | 'silent' };

/** @returns the key of a port that speaks no HTTP, and never did */
export async function askFronts(
  one: SeenService,
  looking: Pick<Looking, 'session' | 'startedAt' | 'deadlines' | 'probes'>,
  { before, withPages, deadlines }: OfPages,
): Promise<(Front | string)[]> {
  const [{ key: name, thing: called, service }] = one.seen;
  const { session, startedAt, deadlines: ofServices } = looking;
  const { failsFrom } = probesOf(service, looking);
  const asking = {
    startedAt,
    failsFrom,
    withPages,
    before: (port: number) => before(`${name}:${port}`, port),
    // A gateway may be waiting for a service that has crashed.
    deadline: (port: number) => ofServices.of(name) && deadlines.of(`${name}:${port}`),
  };
  const asked = await askPages(one, asking).catch(async (error: unknown) => {
    // A container that ends takes its network with it.
    if (await hasEnded(one, session)) return undefined;
    throw error;
  });
  if (!asked) return [];
  const fails = ({ port, status }: AskedPort): boolean =>
    status === null
      ? before(`${name}:${port}`, port) === 'works'
      : status >= (failsFrom(port) ?? SERVER_ERROR);
  const hasFailure = asked.some((front) => fails(front) || Object.values(front.pages).some(isFailure));
  const error = hasFailure && one.container ? await readLastError(one.container) : undefined;
  return asked.map((front) => {
    const { port, status, pages } = front;
    const [key, thing] = [`${name}:${port}`, `${called}:${port}`];
    if (status === null && !fails(front)) return key;
    for (const [path, ofPage] of Object.entries(pages))
      if (isFailure(ofPage)) noteInFull(describeFailingPage(thing + path, ofPage));
    const address = { subject: called, port };
    const failure = troubleOf((evidence) =>
      status === null
        ? found('front-page-not-answering', { ...address, error, ...evidence })
        : found('front-page-failing', { ...address, status, error, ...evidence }),
    );
    return {
      key,
      thing,
      service,
      trouble: fails(front) ? failure : undefined,
      address,
      status,
      pages,
      error,
    };
  });
}

/** Whether the container that was seen running has ended since. */
export async function hasEnded(
  { seen: [{ key }], container }: SeenService,
  { swarm }: Session,
): Promise<boolean> {
  if (!container) return false;
  const { running } = await readLives(swarm, key);
  return running?.inspection.State.StartedAt !== container.inspection.State.StartedAt;
}
