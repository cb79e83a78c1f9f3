// Whether a physical backup has come back up to its newest change.
import { describe, expect, test } from 'vitest';
import { chainOf, readParts } from '../../../src/databases/mariadb/physical/increments.ts';
import { requireReplayed } from '../../../src/databases/postgres/physical/replay-wal.ts';

describe('the WAL', () => {
  const name = (number: number): string =>
    `00000001${[number >> 8, number & 255].map((part) => part.toString(16).toUpperCase().padStart(8, '0')).join('')}`;
  const replay =
    (files: readonly number[], ...last: readonly string[]) =>
    () =>
      requireReplayed(
        [
          'version 17',
          'size 16777216',
          `first ${name(254)}`,
          ...files.map((one) => `file ${name(one)}`),
          ...last,
        ].join('\n'),
      );

  test.for(['1/2000000', '1/1FFFF00'])('is whole if the replay has ended at %s, in its last file', (end) => {
    expect(replay([254, 255, 256, 257], `end 1 ${end}`)).not.toThrow();
  });

  test.for([
    [[254, 255, 257], 'end 1 1/0', `${name(256)} is missing`],
    // A record goes on in the next file.
    [[254, 255, 257], 'end 1 0/FFFFFF00', `${name(256)} is missing`],
    [[254, 255, 256, 257], 'end 1 1/0', `${name(256)} is damaged`],
    [[254, 255, 256], 'end 1 1/0', `${name(256)} is damaged`],
    [[255, 256], 'failed could not locate required checkpoint record', `${name(254)} is missing`],
    [[], 'failed could not locate required checkpoint record', `${name(254)} is missing`],
    [
      [254, 255],
      'failed database files are incompatible with server',
      'postgres: database files are incompatible',
    ],
  ] as const)('with the files %j and "%s": %s', ([files, last, reason]) => {
    expect(replay(files, last)).toThrow(reason);
  });
});

describe('the backups of mariadb-backup', () => {
  const part = (name: string, from: number, to: number, base = ''): string =>
    `part = ${name}\nbackup_type = ${from > 0 ? 'incremental' : 'full-backuped'}\nfrom_lsn = ${from}\nto_lsn = ${to}\nlast_lsn = ${to + 5}\n` +
    `tool_command = --backup ${base && `--incremental-basedir=/backup/${base}`}\n`;
  const chain = (...parts: readonly string[]): string[] =>
    chainOf(readParts(parts.join('')), '/backup').map(({ name }) => name);
  const [old, full, first, second] = [
    part('old', 0, 50),
    part('full', 0, 100),
    part('1', 100, 200, 'full'),
    part('2', 200, 300, '1'),
  ];

  test('begin with the newest full one', () => {
    expect(chain(second, old, full, first)).toEqual(['full', '1', '2']);
  });

  test('may each continue the full one', () => {
    expect(chain(full, first, part('2', 100, 300, 'full'))).toEqual(['full', '2']);
  });

  test('name the one that is missing', () => {
    expect(() => chain(old, full, second)).toThrow(/^1 is missing: the incremental backup 2 depends on it/);
    expect(() => chain(old, first, second)).toThrow(/^full is missing/);
  });
});
