// Signs in to each SQL server once, and again if the backup job has restarted it.
import type { SqlKind } from '../../../../databases/all.ts';
import type { DataSource } from '../../../../databases/common/reading.ts';
import { sqlServerOf } from '../../../../databases/recognise.ts';
import { DrillError } from '../../../../support/errors.ts';
import { askOwn, hasNoServer, isServerStarting } from '../../../../support/own-question.ts';
import { retryWhile } from '../../../../support/poll.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';

const sources = new WeakMap<Swarm, Map<string, DataSource>>();

/** @param doing as for `askOwn` @param use may be called more than once */
export function withServer<T>(
  swarm: Swarm,
  { fullName, database }: { readonly fullName: string; readonly database: SqlKind },
  doing: string,
  use: (source: DataSource) => Promise<T>,
): Promise<T> {
  const known = sources.get(swarm) ?? new Map<string, DataSource>();
  sources.set(swarm, known);
  const signIn = async (): Promise<T> => {
    const source = await sqlServerOf(database).openData({ swarm, service: fullName });
    known.set(fullName, source);
    return use(source);
  };
  const reconnect = (): Promise<T> => retryWhile(`${fullName} to accept connections`, signIn, isStarting);
  const last = known.get(fullName);
  return askOwn(doing, () => (last ? use(last).catch(reconnect) : reconnect()));
}

const isStarting = (error: unknown): boolean =>
  error instanceof DrillError && (hasNoServer(error) || isServerStarting(error));
