// The recovery that a report prints for an operator. A restore_command that finds nothing ends a recovery without an error, at the base backup.
import { expect, test } from 'vitest';
import type { BaseBackupMetadata } from '../../../../../../../src/pipeline/backup/methods/postgres/base-backup.ts';
import type { WalCoverage } from '../../../../../../../src/pipeline/backup/methods/postgres/wal/coverage.ts';
import {
  replayCommand,
  type PointInTimeTarget,
} from '../../../../../../../src/pipeline/backup/methods/postgres/wal/replay.ts';

const volumes = { name: 'shop_data', archive: 'shop_archive', archivePath: 'wal' } as PointInTimeTarget & {
  archivePath: string;
};
const base = { image: 'postgres:17', owner: '999:999', path: '' } as BaseBackupMetadata;
const time = '2026-11-23T02:15:07.123456Z';

const NO_TARGET = [
  ...['', '_lsn', '_name', '_time', '_xid'].map((kind) => `-c recovery_target${kind}= `),
  '-c recovery_target_inclusive=on -c recovery_min_apply_delay=0 ',
].join('');

const expected = (setting: string): string =>
  `docker run --rm --user 999:999 -v shop_data:/volume -v shop_archive:/archive:ro postgres:17 sh -c 'touch /volume/recovery.signal && postgres --single -D /volume -c restore_command="cp /archive/wal/%f %p" ${NO_TARGET}${setting}-c recovery_target_action=promote -c archive_mode=on template1'`;

test('replays the WAL from the path at which the container has the archive', () => {
  const coverage = { passesTarget: true } as WalCoverage;
  expect(replayCommand(volumes, base, time, coverage)).toBe(
    expected('-c recovery_target_time=2026-11-23T02:15:07.123456+00 '),
  );
});

test('names no time that the WAL does not pass: the server would not open', () => {
  const coverage = { passesTarget: false } as WalCoverage;
  expect(replayCommand(volumes, base, time, coverage)).toBe(expected(''));
});
