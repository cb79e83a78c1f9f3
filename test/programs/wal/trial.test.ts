// The data of a trial never reaches production's archive, however somebody starts it.
import { expect, test } from 'vitest';
import { POSTGRES_ARCHIVING } from '../../../src/databases/postgres/archiving.ts';
import { needs } from '../../support/needs.ts';
import { ArchivingServers } from './archiving-servers.ts';

const { isSetIn, printSettings, turnOffInData } = POSTGRES_ARCHIVING;

test('archives nothing, even with archive_mode=on as an option', needs('Postgres', 'root'), async () => {
  await using servers = await ArchivingServers.open();
  await servers.replay('trial');
  const before = await servers.archived();
  const env = { PGDATA: 'trial' };
  expect(isSetIn(await servers.sh(printSettings, env))).toBe(true);
  expect(await servers.sh(turnOffInData, env)).toBe('off');

  await servers.whileRunning('trial', () => servers.addOrders(1));
  await servers.sh('pg_ctl -D trial -l trial.log -o --archive_mode=on -w start >/dev/null');
  await servers.addOrders(1);
  await servers.sql('SELECT pg_switch_wal()');
  await servers.sh('pg_ctl -D trial -w stop');
  expect(await servers.archived()).toEqual(before);
  expect(await servers.whileRunning('trial', () => servers.sql('SELECT count(*) FROM orders'))).toBe('12');
});

test('changes nothing before the server has data', needs('Postgres', 'root'), async () => {
  await using servers = await ArchivingServers.open();
  expect(await servers.sh(`mkdir empty; (${turnOffInData}); ls empty`, { PGDATA: 'empty' })).toBe('');
});
