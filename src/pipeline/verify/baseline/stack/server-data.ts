// Compares the data of servers without SQL through their own clients: their files differ after every restore.
import type { KeyDigests } from '../../../../databases/database.ts';
import { databaseOf } from '../../../../databases/recognise.ts';
import type { Check, Observation } from '../../../../model/check.ts';
import { comparedWithFixtures } from '../../../../model/data.ts';
import type { Numbers } from '../../../../model/contents.ts';
import { count } from '../../../../support/count.ts';
import { askOwn } from '../../../../support/own-question.ts';
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import type { Session } from '../../../deploy/session.ts';
import { countWhenReady } from '../../../restore/load/count-service.ts';
import { readLogin } from '../../../restore/load/server-state.ts';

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

export const serverDataMatches = (
  name: string,
  before: ServerData,
  read: () => Promise<ServerData>,
): Check => ({
  name: `${name}: ${before.keys.size > 0 ? 'keys match' : 'no collection has shrunk'}`,
  required: true,
  covers: ['volume contents'],
  doesNotProve:
    before.keys.size > 0
      ? 'keys that expire, values of module types, or that there are no additional keys'
      : 'the contents of documents: they are only counted',
  async observe() {
    const now = await read();
    const counts = { restored: totalOf(now), expected: totalOf(before) };
    const data = comparedWithFixtures(name, before.keys.size > 0 ? 'keys' : 'documents', counts);
    return { ...compareServerData(before, now), data };
  },
});

export function compareServerData(before: ServerData, now: ServerData): Observation {
  const differing = [...before.keys].filter(([key, value]) => now.keys.get(key) !== value);
  const missing = differing.filter(([key]) => !now.keys.has(key)).length;
  const shrunk = Object.entries(before.counts)
    .filter(([name, size]) => (now.counts[name] ?? 0) < size)
    .map(([name, size]) => `${name}: expected at least ${size}, got ${now.counts[name] ?? 0}`);
  const ofKeys = `${count(missing, 'key is', 'keys are')} missing, and ${count(differing.length - missing, 'key has', 'keys have')} a different value than before the backup`;
  return {
    compared: sizeOf(before),
    mismatched: differing.length + shrunk.length,
    ...(differing.length > 0 && shrunk.length === 0 && { detail: ofKeys }),
    differences: [...(differing.length > 0 ? [ofKeys] : []), ...shrunk],
  };
}
