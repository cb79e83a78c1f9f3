// The command of a user's that restores a backup: as a container runs it, what it gets, and what is said when it fails.
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { commandFor, waitsByItself } from '../../../../../src/pipeline/restore/load/command.ts';
import { explainTool, isNotReady, notLoaded } from '../../../../../src/pipeline/restore/load/explain.ts';
import { sendBackup } from '../../../../../src/pipeline/restore/load/send.ts';
import type { LoadTarget } from '../../../../../src/project/drill-file/load-target.ts';
import { finding } from '../../../../../src/support/errors.ts';

describe('a line for a shell', () => {
  const run = async (line: string, input = ''): Promise<number | undefined> => {
    const { argv, env } = commandFor(line, undefined);
    expect(argv.join(' ')).not.toContain(line);
    const [program = '', ...args] = argv;
    return (await execa(program, args, { input, env, reject: false })).exitCode;
  };

  test.for([
    ['true', 0],
    ['exit 3', 3],
    ['sh -c "exit 4" | cat', 4],
    ['cat | grep -q x', 1],
  ] as const)('fails with each part of its pipe: %s', async ([line, code]) => {
    expect(await run(line)).toBe(code);
  });

  test('is called like what restores, and not like what decompresses', () => {
    const nameOf = (line: string): string => commandFor(line, undefined).program;
    expect(
      ['zcat | slapadd -q', 'PGPASSWORD=x psql shop', 'rm -f /data/*; /usr/bin/mongorestore --drop'].map(
        nameOf,
      ),
    ).toEqual(['slapadd', 'psql', 'mongorestore']);
  });
});

test('a list of arguments gets the path of the backup without a shell', () => {
  expect(
    commandFor(['etcdutl', 'restore', '$BACKUP', '--to=${BACKUP}.new', '$BACKUPS'], '/b/x.db').argv,
  ).toEqual([...['etcdutl', 'restore', '/b/x.db', '--to=/b/x.db.new', '$BACKUPS']]);
});

describe('a backup', () => {
  const rows = 'a row of the shop\n'.repeat(20_000);
  const whole = gzipSync(rows);
  const item = (bytes: Buffer) => ({
    path: '/dumps/shop.gz',
    open: async () => Readable.from([bytes.subarray(0, 100), bytes.subarray(100)], { objectMode: false }),
  });

  test('arrives as it is', async () => {
    const input = new PassThrough();
    const read = text(input.setEncoding('latin1'));
    await sendBackup(
      item(whole),
      input,
      read.then(() => undefined),
    );
    expect(Buffer.from(await read, 'latin1')).toEqual(whole);
  });

  test('that was cut off is damaged, although the tool is content', async () => {
    const input = new PassThrough();
    const cut = item(whole.subarray(0, whole.length / 2));
    await expect(
      sendBackup(
        cut,
        input,
        text(input).then(() => undefined),
      ),
    ).rejects.toMatchObject({
      code: 'damaged-dump',
      blame: 'finding',
    });
  });

  test('is read to its end, also if the tool stops reading', async () => {
    const input = new PassThrough();
    input.once('readable', () => input.destroy());
    await sendBackup(item(whole), input, Promise.resolve());
    const cut = new PassThrough();
    cut.once('readable', () => cut.destroy());
    await expect(sendBackup(item(whole.subarray(0, -20)), cut, Promise.resolve())).rejects.toMatchObject({
      code: 'damaged-dump',
    });
  });

  test('is not blamed when the tool fails', async () => {
    const input = new PassThrough();
    input.resume();
    const failed = Promise.reject(finding('slapadd: no such suffix', { code: 'not-loaded' }));
    await expect(sendBackup(item(whole), input, failed)).rejects.toThrow('no such suffix');
  });
});

describe('a failure', () => {
  const target = {
    name: 'people',
    by: { with: 'slapadd' },
    service: { image: 'openldap', environment: { LDAP_ADMIN_PASSWORD: 'very-secret' } },
  } as unknown as LoadTarget;
  const said = (message: string): string =>
    explainTool(notLoaded(message.split(':')[0] ?? '', 1, message), target).message;

  test.for([
    [
      'slapadd: bad password very-secret',
      'the restore command failed in service people: slapadd: bad password …',
    ],
    [
      'slapadd: str2entry: invalid value "Anna Smith" (line=12)',
      'the restore command failed in service people: slapadd: …: invalid value … (line=12)',
    ],
    [
      'mongorestore: E11000 duplicate key { email: "anna@shop.example" }',
      'the restore command failed in service people: mongorestore: E11000 duplicate key { email: … }',
    ],
    [
      "slapadd: can't open the database",
      "the restore command failed in service people: slapadd: can't open the database",
    ],
  ] as const)('is told without values: %s', ([message, shown]) => {
    expect(said(message)).toBe(shown);
  });

  test('keeps nothing else of what the tool printed', () => {
    const error = explainTool(finding('x', { code: 'not-loaded', output: 'a row' }), target);
    expect(JSON.stringify(Object.entries(error))).not.toContain('a row');
  });

  test.for([
    'sh: 1: slapad: not found',
    'sh: 1: eval: slapad: not found',
    'sh: line 1: slapad: command not found',
    'exec: "slapad": executable file not found in $PATH',
  ])('of a program that the image does not have is a mistake in the drill: %s', (output) => {
    const missing = finding('slapad: not found', { code: 'not-loaded', output: `exit code 127\n${output}` });
    expect(explainTool(missing, target)).toMatchObject({ blame: 'usage' });
  });

  test.for([
    ['mongo:8', 'dial tcp 127.0.0.1:27017: connection refused', true],
    ['mongo:8', '(NotPrimaryOrSecondary) node is not in primary or recovering state', true],
    ['hashicorp/consul', 'Unexpected response code: 500 (No cluster leader)', true],
    ['mssql/server', 'Sqlcmd: Error: Login timeout expired.', true],
    ['mongo:8', 'E11000 duplicate key', false],
    ['mongo:8', 'No cluster leader', false],
  ] as const)('of %s with "%s" may pass by itself: %s', ([image, said, isTriedAgain]) => {
    const service = { ...target.service, image };
    expect(isNotReady(notLoaded('tool', 1, said), service)).toBe(isTriedAgain);
  });

  test('keeps its reason behind a loop that waits', () => {
    const line = 'while ! mongosh --eval 1; do sleep 1; done; mongorestore --archive';
    const printed = 'connection refused\nFailed: unexpected EOF\n0 document(s) restored successfully.';
    expect([waitsByItself(line), waitsByItself('mongorestore --archive')]).toEqual([true, false]);
    expect(notLoaded(commandFor(line, undefined).program, 1, printed).message).toBe(
      'mongorestore: unexpected EOF',
    );
  });
});
