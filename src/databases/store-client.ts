// Signs in to a data store, and parses what its client has counted. Drills and the manifest share this.
import { readImageSettings, readLine } from '../lab/containers/server-process.ts';
import type { ServiceTask } from '../lab/containers/task.ts';
import type { Numbers } from '../model/contents.ts';
import { knowSecrets } from '../support/redaction/names.ts';
import type { Count, Database } from './database.ts';
import type { Described, Variables } from './described.ts';

/** Returns the variables with which the client signs in. Never print them. */
export async function loginIn(task: ServiceTask, database: Database, service: Described): Promise<Variables> {
  const container = {
    setting: await readImageSettings(task),
    read: (path: string) => readLine(task, path).catch(() => ''),
  };
  const variables = (await database.login?.(container, service)) ?? {};
  knowSecrets(Object.values(variables));
  return variables;
}

export const parseCounts = (count: Count, printed: string): Numbers =>
  count.read?.(printed) ??
  Object.fromEntries(
    [...printed.matchAll(/^[ \t]*(\d+)[ \t]+(\S.*?)\s*$/gm)].map(([, number, name = '']) => [
      name,
      Number(number),
    ]),
  );
