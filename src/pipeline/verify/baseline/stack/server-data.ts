// Compares the data of servers without SQL through their own clients: their files differ after every restore.
import { Reading } from '../../../../databases/common/reading.ts';
import { DIGITS } from '../../../../databases/common/row-digests.ts';
import type { KeyDigests } from '../../../../databases/database.ts';
import { databaseOf } from '../../../../databases/recognise.ts';
import type { Check, Observation } from '../../../../model/check.ts';
import { comparedWithFixtures } from '../../../../model/data.ts';
import type { Numbers } from '../../../../model/contents.ts';
import { askOwn } from '../../../../support/own-question.ts';
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import type { Session } from '../../../deploy/session.ts';
import { countWhenReady } from '../../../restore/load/count-service.ts';
import { readLogin } from '../../../restore/load/server-state.ts';
import type { Policy } from '../compare/aspects.ts';
import { compareDatabase } from '../compare/compare-databases.ts';
import { observeTally } from '../compare/observe.ts';
import { databaseSubject, summarise } from '../compare/subject.ts';

/** A server has either `keys` or `counts`. */
export interface ServerData {
  readonly keys: KeyDigests;
  /** The size of each collection that is not empty. */
  readonly counts: Numbers;
}

/** @param leaveOut prefixes of key or collection names */
export async function readServerData(
  session: Session,
  service: ServiceFacts,
  leaveOut: readonly string[],
): Promise<ServerData> {
  // This also waits for the server.
  const { amounts } = await countWhenReady(session, service);
  const readKeys = databaseOf(service)?.readKeys;
  if (readKeys) {
    const server = { swarm: session.swarm, service: service.fullName };
    const login = await readLogin(session, service);
    return { keys: await askOwn('read the keys', () => readKeys(server, login, leaveOut)), counts: {} };
  }
  const counts = Object.entries({ ...amounts.tables, ...amounts.objects }).filter(
    ([name, size]) => size > 0 && !leaveOut.some((prefix) => name.startsWith(prefix)),
  );
  return { keys: new Map(), counts: Object.fromEntries(counts) };
}

export const sizeOf = ({ keys, counts }: ServerData): number => keys.size + Object.keys(counts).length;

const totalOf = ({ keys, counts }: ServerData): number =>
  Object.values(counts).reduce((sum, one) => sum + one, keys.size);

interface DataServer {
  readonly name: string;
  /** What to do if none of its data is restored. */
  readonly ifEmpty: string;
}

export const serverDataMatches = (
  server: DataServer,
  before: ServerData,
  read: () => Promise<ServerData>,
  policy: Policy,
): Check => ({
  name: `${server.name}: ${before.keys.size > 0 ? 'keys match' : 'no collection has shrunk'}`,
  required: true,
  covers: ['volume contents'],
  doesNotProve:
    before.keys.size > 0
      ? 'keys that expire, values of module types, or that there are no additional keys'
      : 'the contents of documents: they are only counted',
  observe: async () => compareServerData(server, before, await read(), policy),
});

/** The keys are the rows of a table without a name. */
export function toReading({ keys, counts }: ServerData): Reading {
  const reading = new Reading();
  if (keys.size > 0) reading.startTable('', 'keys');
  for (const [key, value] of keys) reading.take(key.slice(0, DIGITS) + value.slice(0, DIGITS));
  for (const [name, size] of Object.entries(counts)) reading.addCounter(`the count of ${name}`, String(size));
  return reading;
}

export async function compareServerData(
  { name, ifEmpty }: DataServer,
  before: ServerData,
  now: ServerData,
  policy: Policy,
): Promise<Observation> {
  const tally = await compareDatabase(toReading(before), toReading(now), policy);
  const subject = databaseSubject({ name, label: `the data of ${name}`, unit: 'key' }, ifEmpty);
  const isLost = sizeOf(now) === 0 && tally.mismatched > 0;
  const { described, data: keys } = summarise(subject, tally, { isLost });
  const data =
    before.keys.size > 0
      ? keys
      : comparedWithFixtures(name, 'documents', { restored: totalOf(now), expected: totalOf(before) });
  return observeTally(tally, described, { compared: sizeOf(before), data });
}
