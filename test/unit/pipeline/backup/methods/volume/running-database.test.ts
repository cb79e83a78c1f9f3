// A volume with the data of a server that runs is refused, by every method that copies it in that state.
import { beforeEach, expect, test } from 'vitest';
import {
  dockerCp,
  volumeCompanion,
  volumePlugin,
} from '../../../../../../src/pipeline/backup/methods/methods.ts';
import { refuseRunningDatabase } from '../../../../../../src/pipeline/backup/methods/volume/running-database.ts';
import {
  createInMemorySwarm,
  InMemoryArtifact,
  type InMemorySwarm,
} from '../../../../../support/in-memory-swarm.ts';
import { failureOf } from '../../../../../support/method-lab.ts';

let lab: InMemorySwarm;
beforeEach(() => {
  lab = createInMemorySwarm();
  lab.engine.fill('data', { PG_VERSION: '17', 'postmaster.pid': '1' });
  lab.engine.fill('files', { a: 'first' });
});

test('refuses the data directory of a running server, and stores nothing', async () => {
  await lab.startService('database', 'data');
  const artifact = new InMemoryArtifact();
  const failure = await failureOf(dockerCp().backup(lab.volume('data'), artifact.writer));
  expect(failure).toMatchObject({
    blame: 'finding',
    code: 'database-running',
    hint: expect.stringContaining('postgresBaseBackup'),
  });
  expect(artifact.files.size).toBe(0);
});

test('refuses it before a snapshot is made, whose copy would be torn as well', async () => {
  lab.engine.fill('snapshots', { PG_VERSION: '17', 'postmaster.pid': '1' }, { Driver: 'plugin' });
  await lab.startService('database', 'snapshots');
  const backup = volumePlugin().backup(lab.volume('snapshots'), new InMemoryArtifact().writer);
  expect(await failureOf(backup)).toMatchObject({ code: 'database-running' });
  expect((await lab.engine.volumes.list()).map(({ Name }) => Name)).toEqual(['data', 'files', 'snapshots']);
});

test('refuses it if the companion stops other services only', async () => {
  await lab.startService('database', 'data');
  await lab.startService('web', 'data');
  const { Version, Spec } = await lab.engine.services.inspect('web');
  const Labels = { 'docker-volume-backup.stop-during-backup': 'true' };
  await lab.engine.services.update('web', Version, { ...Spec, Labels });
  const backup = volumeCompanion().backup(lab.volume('data'), new InMemoryArtifact().writer);
  expect(await failureOf(backup)).toMatchObject({
    code: 'database-running',
    message: expect.not.stringContaining('web'),
  });
});

test('copies it while the server is stopped', async () => {
  await lab.startService('database', 'data');
  const metadata = await dockerCp({ whileStopped: true }).backup(
    lab.volume('data'),
    new InMemoryArtifact().writer,
  );
  expect(metadata).toMatchObject({ changing: 0 });
});

test('refuses the data directory of MariaDB and MySQL, wherever that is in the volume', async () => {
  lab.engine.fill('mysql', { 'data/ibdata1': 'pages', 'data/ibtmp1': 'pages' });
  lab.engine.fill('stopped', { 'data/ibdata1': 'pages' });
  await lab.startService('database', 'mysql');
  await lab.startService('files', 'stopped');
  expect(await failureOf(refuseRunningDatabase(lab.volume('mysql')))).toMatchObject({
    code: 'database-running',
    message: expect.stringContaining('a MariaDB or MySQL server that is running (database'),
    hint: expect.stringContaining('mariadbDump'),
  });
  await refuseRunningDatabase(lab.volume('stopped'));
});

test('accepts what a crashed server left, and files that a service uses', async () => {
  await refuseRunningDatabase(lab.volume('data'));
  await lab.startService('web', 'files');
  await refuseRunningDatabase(lab.volume('files'));
});
