// Has a Valkey or Redis server save its data if it does so periodically, and tells how often that is.
import { asSettings } from '../../support/program/typed-command.ts';
import type { Database } from '../database.ts';
import { CLIENT } from './read-keys.ts';

export const save: NonNullable<Database['save']> = async ({ swarm, service }, login) => {
  const send = async (...words: string[]): Promise<string[]> =>
    (await swarm.execInTask(service, [...CLIENT, ...words], { env: asSettings(login) })).split('\n');
  const [name, appendOnly] = await send('CONFIG', 'GET', 'appendonly');
  // The command may be renamed or forbidden.
  if (name !== 'appendonly') return undefined;
  if (appendOnly === 'yes') return 0;
  const [, points = ''] = await send('CONFIG', 'GET', 'save');
  // Pairs of seconds and changes. Without a pair for one change, a quiet server never saves.
  const intervals = [...points.matchAll(/(\d+) (\d+)/g)].flatMap(([, after, changes]) =>
    Number(changes) <= 1 ? Number(after) : [],
  );
  if (intervals.length > 0) await send('SAVE');
  return Math.min(...intervals);
};
