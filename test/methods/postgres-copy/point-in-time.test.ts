// A real Postgres server, restored to a point in time: what comes back, and what is reported when it fails.
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ArtifactReader, Method } from '../../../src/model/method.ts';
import type { BaseBackupMetadata } from '../../../src/pipeline/backup/methods/postgres/base-backup.ts';
import { postgresPointInTime } from '../../../src/pipeline/backup/methods/postgres/point-in-time.ts';
import type {
  PointInTimeResult,
  PointInTimeTarget,
} from '../../../src/pipeline/backup/methods/postgres/wal/replay.ts';
import {
  postgresWalArchive,
  readWalPosition,
  type RestoredWal,
} from '../../../src/pipeline/backup/methods/postgres/wal-archive.ts';
import { nextSegment, reachesLsn, type WalPosition } from '../../../src/databases/postgres/wal-position.ts';
import type { DrillError } from '../../../src/support/errors.ts';
import { Scope } from '../../../src/support/scope.ts';
import { failureOf, finding, runInVolume } from '../../support/method-lab.ts';
import { PostgresServer } from '../../support/postgres-server.ts';
import { openArtifactStore } from '../../support/artifact-store.ts';

const scope = new Scope();
let server: PostgresServer;

beforeAll(async () => {
  server = await PostgresServer.start('point-in-time');
  await server.sql('CREATE TABLE marks (id int PRIMARY KEY, at timestamptz DEFAULT clock_timestamp())');
  await server.sql('CREATE TABLE bulk AS SELECT i, md5(i::text) FROM generate_series(1, 100000) AS i');
});
afterAll(async () => {
  await scope[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
});

/** Backs up, onto a separate shelf. */
async function backUp<S, T, R>(method: Method<S, T, R>, from: S) {
  const place = await openArtifactStore();
  scope.defer('remove the shelf', async () => place[Symbol.asyncDispose]());
  return { place, artifact: place.reader(await method.backup(from, place.writer)) };
}

/** A base backup, WAL that was backed up twice after it, and times between the writes. */
interface History {
  readonly base: ArtifactReader;
  readonly metadata: BaseBackupMetadata;
  readonly wal: readonly [ArtifactReader, ArtifactReader];
  /** After the marks 10 to 15, before 16. */
  readonly between: string;
}

let recorded: Promise<History> | undefined;
const history = (): Promise<History> => (recorded ??= recordHistory());

async function recordHistory(): Promise<History> {
  await server.sql('TRUNCATE marks; INSERT INTO marks VALUES (10)');
  const { artifact: base } = await backUp(postgresPointInTime(), server.source());
  await server.sql('INSERT INTO marks VALUES (11)');
  const from = await readWalPosition(server.source());
  const first = await backUp(postgresWalArchive(), server.archive);
  for (const id of [12, 13, 14])
    await server.sql(`INSERT INTO marks VALUES (${id}); UPDATE bulk SET md5 = md5(md5) WHERE i % 50 = 0`);
  await server.sql('INSERT INTO marks VALUES (15)');
  const between = await server.now();
  await server.sql('INSERT INTO marks VALUES (16)');
  const second = await backUp(postgresWalArchive(), { ...server.archive, from });
  const metadata = base.metadata as unknown as BaseBackupMetadata;
  return { base, metadata, wal: [first.artifact, second.artifact], between };
}

/** Restores the WAL into a new volume of this name. */
async function restoreArchive(name: string): Promise<{ archive: string; wal: RestoredWal[] }> {
  const wal: RestoredWal[] = [];
  for (const artifact of (await history()).wal)
    wal.push(await postgresWalArchive().restore(artifact, server.volume(name)));
  return { archive: name, wal };
}

test('recovers the server to a given time, and not further', async () => {
  const { base, between } = await history();
  await server.lose('pg_data', 'pg_archive');
  const target = { ...server.volume('pg_data'), ...(await restoreArchive('pg_archive')), to: between };
  const { lastTransaction } = await postgresPointInTime().restore(base, target);
  expect(lastTransaction?.localeCompare(between)).toBe(-1);
  await server.deploy();
  expect(await server.sql("SELECT string_agg(id::text, ' ' ORDER BY id) FROM marks")).toBe(
    '10 11 12 13 14 15',
  );
  expect(await server.sql('SHOW recovery_target_time')).toBe('');
  await server.sql('INSERT INTO marks VALUES (20)');
  // The promoted server keeps archiving, on a new timeline.
  const { artifact } = await backUp(postgresWalArchive(), server.archive);
  expect(artifact.metadata['last']).toMatch(/^00000002/);
  const archived = await server.sql("SELECT pg_ls_dir('/archive')");
  expect(archived.split('\n')).toContain('00000002.history');
});

/** Copied for each attempt: to restore it takes seconds. */
let restoredArchive: ReturnType<typeof restoreArchive> | undefined;

/**
 * Restores to `to`, into a volume of no service, with an archive in which `damage` ran. @returns the result or the error
 * @param change to the target
 */
async function attempt(
  to: string,
  damage = 'true',
  change: (target: PointInTimeTarget) => Partial<PointInTimeTarget> = () => ({}),
): Promise<unknown> {
  const { base } = await history();
  const { archive: intact, wal: restored } = await (restoredArchive ??= restoreArchive('intact-archive'));
  const archive = server.volume('try-archive');
  const wal = restored.map((one) => ({ ...one, volume: archive.name }));
  await archive.node.exec([
    'sh',
    '-euc',
    `docker volume create ${archive.name}
     cd "$(docker volume inspect --format '{{.Mountpoint}}' ${archive.name})"
     cp -a "$(docker volume inspect --format '{{.Mountpoint}}' ${intact})"/. .
     ${damage}`,
  ]);
  const target = { ...server.volume('try-data'), archive: archive.name, wal, to };
  try {
    return await postgresPointInTime()
      .restore(base, { ...target, ...change(target) })
      .catch((error: unknown) => error);
  } finally {
    await archive.node.exec(['docker', 'volume', 'rm', '--force', 'try-data', archive.name]);
  }
}

/** The first and the second segment after the base backup. */
async function segmentsAfterBase(): Promise<readonly [string, string]> {
  const { lastSegment, segmentBytes } = (await history()).metadata;
  const first = nextSegment(lastSegment, segmentBytes);
  return [first, nextSegment(first, segmentBytes)];
}

test('names a missing segment and the time up to which recovery is possible, and recovers to it', async () => {
  const { between } = await history();
  const [, missing] = await segmentsAfterBase();
  const gap = (await attempt(between, `rm ${missing}`)) as DrillError;
  expect(gap).toMatchObject(finding('wal-gap'));
  expect(gap.message).toContain(`segment ${missing} is missing`);
  const [, furthest = ''] = /recovery is possible up to (\S+)$/.exec(gap.message) ?? [];
  expect(furthest.localeCompare(between)).toBe(-1);
  expect(await attempt(furthest, `rm ${missing}`)).toMatchObject({ lastTransaction: furthest });
});

test('refuses the end of the WAL when a segment is missing', async () => {
  const [, missing] = await segmentsAfterBase();
  expect(await attempt('latest', `rm ${missing}`)).toMatchObject(finding('wal-gap'));
});

test('refuses a truncated segment', async () => {
  const { between } = await history();
  const [, truncated] = await segmentsAfterBase();
  expect(await attempt(between, `truncate -s 500K ${truncated}`)).toMatchObject(finding('wal-gap'));
});

test('recovers to the end of the base backup, also when the first segment after it is missing', async () => {
  const { between, metadata } = await history();
  const [missing] = await segmentsAfterBase();
  const gap = (await attempt(between, `rm ${missing}`)) as DrillError;
  expect(gap.message).toContain('recovery is possible up to the end of the base backup');
  for (const damage of [`rm ${missing}`, 'true'])
    expect(await attempt('base', damage)).toEqual({ lastTransaction: undefined, end: metadata.end });
});

test('reports a flipped bit in a segment with the message of pg_waldump', async () => {
  const { between } = await history();
  const [, damaged] = await segmentsAfterBase();
  const flip = `printf '\\377\\377\\377\\377' | dd of=${damaged} bs=1 seek=524288 conv=notrunc`;
  expect(await attempt(between, flip)).toMatchObject({
    ...finding('wal-damaged'),
    output: expect.stringMatching(/pg_waldump: error: error in WAL record at/),
    hint: expect.stringMatching(/option `to` .* Use \d{4}\S+ or an earlier time/),
  });
});

test('refuses a time after the last transaction, and names the last segment', async () => {
  const [, { metadata }] = (await history()).wal;
  const ends = (await attempt(new Date(Date.now() + 3_600_000).toISOString())) as DrillError;
  expect(ends).toMatchObject(finding('wal-ends'));
  expect(ends.message).toContain(`ends with segment ${String(metadata['last'])}`);
});

test('refuses an empty archive', async () => {
  const { between } = await history();
  expect(await attempt(between, 'rm 0*')).toMatchObject(finding('wal-ends'));
});

test('recovers to the end of the archived WAL, with a base backup that has all WAL that it needs', async () => {
  const { metadata, wal } = await history();
  const { lastTransaction } = (await attempt('latest', `rm ${metadata.lastSegment}`)) as PointInTimeResult;
  expect(lastTransaction?.localeCompare(String(wal[1].metadata['until']))).toBe(1);
});

test.for([
  ['the archive is empty', 'rm 0*', 'wal-ends', () => ({})],
  ['the archive is empty and no WAL was restored', 'rm 0*', 'no-wal', () => ({ wal: [] })],
  ['the last artifact is not in the archive', 'rm "$(ls | tail -1)"', 'wal-ends', () => ({})],
  [
    'the WAL is from another server',
    'true',
    'other-server',
    ({ wal }) => ({ wal: wal.map((one) => ({ ...one, server: '1' })) }),
  ],
] as const satisfies [string, string, string, (target: PointInTimeTarget) => Partial<PointInTimeTarget>][])(
  'refuses to end before the last position that was backed up: %s',
  async ([, damage, code, change]) => {
    expect(await attempt('latest', damage, change)).toMatchObject(finding(code));
  },
);

test('recovers to the end of an archive that was not lost, without an artifact of it', async () => {
  const { wal } = await history();
  const { end } = (await attempt('latest', 'true', () => ({ wal: [] }))) as PointInTimeResult;
  expect(end.timeline).toBe(1);
  expect(reachesLsn(end.lsn, (wal[1].metadata['end'] as WalPosition).lsn)).toBe(true);
});

test('recovers with WAL that is archived into a directory of a volume with other files', async () => {
  const { base, wal } = await history();
  const target = server.volume('deep-archive');
  await runInVolume(target, 'mkdir other && touch other/file && chown -R 123:456 .');
  const restored: RestoredWal[] = [];
  for (const artifact of wal) {
    const metadata = { ...artifact.metadata, path: 'wal/main' };
    restored.push(await postgresWalArchive().restore({ ...artifact, metadata }, target));
  }
  expect(await runInVolume(target, 'stat -c "%u:%g %n" . other/file wal wal/main wal/main/*')).toMatch(
    /^123:456 \.\n123:456 other\/file\n999:0 wal\n999:0 wal\/main\n(999:0 wal\/main\/\w+\n)+$/,
  );
  const { lastTransaction } = await postgresPointInTime().restore(base, {
    ...server.volume('deep-data'),
    archive: target.name,
    wal: restored,
    to: 'latest',
  });
  expect(lastTransaction?.localeCompare(String(wal[1].metadata['until']))).toBe(1);
  await target.node.exec(['docker', 'volume', 'rm', 'deep-data', target.name]);
});

test('reports a failing archive_command with the log of the server', async () => {
  const archive = server.volume('pg_archive');
  await runInVolume(archive, 'chown 0:0 .');
  try {
    expect(await failureOf(backUp(postgresWalArchive(), server.archive))).toMatchObject({
      ...finding('not-archived'),
      output: expect.stringContaining('cp: cannot create regular file'),
      message: expect.stringMatching(/archive_command failed \d+ times for 0000000/),
    });
  } finally {
    await runInVolume(archive, 'chown 999:999 .');
  }
});

test('refuses a server that does not archive', async () => {
  await server.update('--args', 'postgres -c archive_mode=off');
  expect(await failureOf(backUp(postgresWalArchive(), server.archive))).toMatchObject(
    finding('archiving-off'),
  );
});
