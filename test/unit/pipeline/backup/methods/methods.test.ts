// What holds for every method: its name in a report.
import { expect, test } from 'vitest';
import type { Method } from '../../../../../src/model/method.ts';
import * as methods from '../../../../../src/pipeline/backup/methods/methods.ts';

type AnyMethod = Method<never, never, unknown>;

/** Each method with each of its options: its name in a report. */
const METHODS = [
  { name: 'volume archive', method: methods.volumeArchive() },
  { name: 'docker cp', method: methods.dockerCp() },
  { name: 'docker cp, while stopped', method: methods.dockerCp({ whileStopped: true }) },
  { name: 'rsync', method: methods.rsync() },
  { name: 'rsync, preserve all', method: methods.rsync({ preserve: 'all' }) },
  { name: 'restic', method: methods.restic() },
  { name: 'restic, via s3', method: methods.restic({ via: 's3' }) },
  { name: 'borg', method: methods.borg() },
  { name: 'volume companion', method: methods.volumeCompanion() },
  { name: 'volume plugin', method: methods.volumePlugin() },
  { name: 'volume plugin, while stopped', method: methods.volumePlugin({ whileStopped: true }) },
  { name: 'mariadb dump', method: methods.mariadbDump() },
  { name: 'postgres dump', method: methods.postgresDump() },
  { name: 'postgres base backup', method: methods.postgresBaseBackup() },
  { name: 'postgres point in time', method: methods.postgresPointInTime() },
  { name: 'postgres wal archive', method: methods.postgresWalArchive() },
  { name: 'valkey rdb', method: methods.valkeyRdb() },
  { name: 'valkey aof', method: methods.valkeyAof() },
  { name: 'git stack', method: methods.gitStack() },
  { name: 'git stack, remote vault', method: methods.gitStack({ remote: 'vault' }) },
  { name: 'service export', method: methods.serviceExport() },
  { name: 'swarm state', method: methods.swarmState() },
] as unknown as readonly { name: string; method: AnyMethod }[];

test.for(METHODS)('is named like its function and options: $name', ({ method, name }) => {
  expect(method.name).toBe(name);
});
