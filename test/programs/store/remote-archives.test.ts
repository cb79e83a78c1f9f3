// What a drill gets from archives on other machines: an object store and an ssh server on the loopback interface.
import { writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { pickItem } from '../../../src/sources/pick.ts';
import { openStore } from '../../../src/sources/open.ts';
import { describeError } from '../../../src/support/errors.ts';
import { SshServer } from '../../support/ssh-server.ts';
import { SecretListener } from '../../support/secret-listener.ts';
import { serveBuckets } from './s3-server.ts';
import { createStage, hashOf, listRestored, readText, type Stage } from './tools.ts';
import { needs, skipWithout } from '../../support/needs.ts';

beforeEach((context) => skipWithout(context, 'GNU tar'));

const now = new Date();

describe('archives elsewhere', needs('rclone', 'ssh'), () => {
  let stage: Stage;
  const pick = async (archives: string, pattern: string) =>
    pickItem(await openStore({ archives, env: 'backup.env' }, { base: stage.path }), pattern, { now });

  beforeAll(async () => {
    stage = await createStage();
    await stage.run({}, 'mkdir', '-p', 'backup/uploads', 's3/backup/shop 1');
    await writeFile(join(stage.path, 'backup/shop.dump'), 'dump');
    await writeFile(join(stage.path, 'backup/uploads/a'), 'a');
    await stage.run({}, 'tar', '-czf', 's3/backup/shop 1/backup-2024-12-20T03-00-00.tar.gz', 'backup');
    await writeFile(
      join(stage.path, 'backup.env'),
      'AWS_ACCESS_KEY_ID=drill\nAWS_SECRET_ACCESS_KEY="Geheimnis"\nAWS_REGION=eu-central-1\n',
    );
  });
  afterAll(() => stage[Symbol.asyncDispose]());

  test('reads from an object store, and only reads', async () => {
    await using server = await serveBuckets(join(stage.path, 's3'));
    const archives = `s3:${server.url}/backup/shop 1`;
    expect(await readText(await pick(archives, '/backup/shop.dump'))).toBe('dump');
    expect(await listRestored(await pick(archives, '/backup/uploads'))).toHaveLength(2);
    vi.stubEnv('AWS_ENDPOINT_URL', server.url);
    expect(await readText(await pick('s3://backup/shop 1/backup-*.tar.gz', '/backup/shop.dump'))).toBe(
      'dump',
    );
    expect(server.requests.filter((request) => !/^(GET|HEAD) /.test(request))).toEqual([]);
  });

  test('keeps the keys of a remote that is written out from arguments and from its name', async () => {
    await using server = await serveBuckets(join(stage.path, 's3'));
    const keys = 'access_key_id=drill,secret_access_key=Geheimnis';
    const archives = `rclone::s3,provider=Other,${keys},endpoint="${server.url}":backup/shop 1`;
    // rclone can't read S3 where it is set.
    vi.stubEnv('AWS_CA_BUNDLE', undefined);
    await using listener = SecretListener.open();
    const store = await openStore({ archives }, { base: stage.path });
    expect(await readText(await pickItem(store, '/backup/shop.dump', { now }))).toBe('dump');
    expect(store.name).toBe('archives in rclone::s3,…:backup/shop 1');
    expect(listener.arguments).toContain('rclone lsjson');
    expect(listener.arguments).not.toContain('Geheimnis');
  });

  test('gives the reason of the object store first', async () => {
    await using server = await serveBuckets(join(stage.path, 's3'));
    await writeFile(
      join(stage.path, 'wrong.env'),
      'AWS_ACCESS_KEY_ID=other\nAWS_SECRET_ACCESS_KEY=Geheimnis\n',
    );
    const archives = `s3:${server.url}/backup`;
    const error: unknown = await openStore({ archives, env: 'wrong.env' }, { base: stage.path }).catch(
      (thrown: unknown) => thrown,
    );
    expect(error).toMatchObject({
      blame: 'usage',
      message: expect.stringMatching(/^(Forbidden|AccessDenied).* \(archives in s3:http/) as string,
    });
    expect(describeError(error)).not.toContain('Geheimnis');
  });

  test('reads from an ssh server, as ~/.ssh/config says', needs('root'), async () => {
    await using server = await SshServer.start();
    vi.stubEnv('PATH', `${server.bin}${delimiter}${process.env['PATH']}`);
    vi.stubEnv('SSH_AUTH_SOCK', undefined);
    const directory = join(stage.path, 's3/backup/shop 1');
    const before = await hashOf(directory);
    const archives = `ssh://root@127.0.0.1:${server.port}${directory}`;
    expect(await readText(await pick(archives, '/backup/shop.dump'))).toBe('dump');
    expect(await hashOf(directory)).toBe(before);
  });
});
