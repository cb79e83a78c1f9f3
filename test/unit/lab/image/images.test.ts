// How an engine gets an image where it can ask a registry: the engine is an HTTP server that answers as a real one.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { connect } from '../../../../src/lab/engine/connect.ts';
import { ensureImage } from '../../../../src/lab/image/images.ts';
import { describeError } from '../../../../src/support/errors.ts';
import { HttpServer, type Reply } from '../../../support/http-server.ts';

const debian = { packages: ['restic'] };

/** An engine with some images. A pull or build adds one, or is answered with the lines of `failure`. */
const engineWith = (images: readonly string[], ...failure: object[]) => {
  const there = new Set(images);
  return HttpServer.start(({ method, path }): Reply => {
    const { pathname, searchParams } = new URL(path, 'http://engine');
    const [, inspected] = /^\/images\/(.*)\/json$/.exec(decodeURIComponent(pathname)) ?? [];
    if (pathname.startsWith('/volumes')) return { status: 200, body: { Volumes: [] } };
    if (inspected !== undefined)
      return there.has(inspected)
        ? { status: 200, body: { Id: `id of ${inspected}`, RepoDigests: [] } }
        : { status: 404, body: { message: `No such image: ${inspected}` } };
    if (method === 'POST' && failure.length > 0)
      return { status: 200, body: failure.map((line) => `${JSON.stringify(line)}\n`).join('') };
    there.add(searchParams.get('t') ?? `${searchParams.get('fromImage')}:${searchParams.get('tag')}`);
    return { status: 200, body: '{"status":"done"}\n' };
  });
};

/** What it was asked to pull and build. */
const posts = ({ received }: HttpServer): string[] =>
  received
    .filter(({ method, path }) => method === 'POST' && !path.startsWith('/volumes'))
    .map(({ path }) => path.split('?')[0] ?? '');

const TOOLS = { role: 'tools', registry: { base: 'debian:trixie-slim' }, debian };

test('pulls an image once, and builds on one that is there without a pull', async () => {
  await using empty = await engineWith([]);
  const recipe = { role: 'node', registry: 'docker:28.5.2-dind', debian };
  for (const _ of [1, 2])
    expect(await ensureImage(connect(empty.url), recipe, 'registry')).toMatchObject({
      reference: 'docker:28.5.2-dind',
      origin: 'registry',
    });
  expect(posts(empty)).toEqual(['/images/create']);

  await using loaded = await engineWith(['debian:trixie-slim']);
  expect(await ensureImage(connect(loaded.url), TOOLS, 'registry')).toMatchObject({
    origin: 'registry',
  });
  expect(posts(loaded)).toEqual(['/build']);
});

test.for([
  ['engine 29', { errorDetail: { message: 'toomanyrequests: limit reached' } }],
  [
    'older engines',
    { error: 'toomanyrequests: limit reached', errorDetail: { message: 'toomanyrequests: limit reached' } },
  ],
] as const)('reports a pull that failed, in the words of %s, and what to do', async ([, failure]) => {
  vi.spyOn(process, 'getuid').mockReturnValue(1000);
  await using engine = await engineWith([], failure);
  await expect(ensureImage(connect(engine.url), TOOLS, 'registry')).rejects.toMatchObject({
    code: 'no-image',
    message: expect.stringContaining(
      'pulling debian:trixie-slim failed (toomanyrequests: limit reached)',
    ) as string,
    hint: expect.stringMatching(/^Log in with `docker login`/) as string,
  });
  expect(posts(engine)).toEqual(['/images/create']);
});

test("reports a build that failed in apt's words, without advice about the registry", async () => {
  vi.spyOn(process, 'getuid').mockReturnValue(1000);
  await using engine = await engineWith(
    ['debian:trixie-slim'],
    {
      stream:
        "\x1b[91mW: Failed to fetch http://mirror.example/debian/dists/trixie/InRelease  Temporary failure resolving 'mirror.example'\n\x1b[0m",
    },
    { stream: '\x1b[91mE: Unable to locate package restic\n\x1b[0m' },
    { errorDetail: { message: "The command '/bin/sh -c apt-get update' returned a non-zero code: 100" } },
  );
  const shown = describeError(
    await ensureImage(connect(engine.url), TOOLS, 'registry').catch((error: unknown) => error),
  );
  expect(shown).toMatch(/^building .* failed \(apt: Temporary failure resolving/);
  expect(shown).toMatch(/Unable to locate package restic\nwhat to do: .*package mirrors/);
  expect(shown).not.toContain('registry');
});

test('builds behind the proxy that the Docker CLI is configured for', async () => {
  const config = await mkdtemp(join(tmpdir(), 'swarm-drill-config-'));
  const proxies = { default: { httpProxy: 'http://proxy.example:3128', noProxy: 'localhost' } };
  await writeFile(join(config, 'config.json'), JSON.stringify({ proxies }));
  vi.stubEnv('DOCKER_CONFIG', config);
  await using engine = await engineWith(['debian:trixie-slim']);
  await ensureImage(connect(engine.url), TOOLS, 'registry');
  const build = engine.received.find(({ path }) => path.startsWith('/build'))?.path ?? '';
  expect(JSON.parse(new URL(build, engine.url).searchParams.get('buildargs') ?? '')).toEqual({
    HTTP_PROXY: 'http://proxy.example:3128',
    http_proxy: 'http://proxy.example:3128',
    NO_PROXY: 'localhost',
    no_proxy: 'localhost',
  });
  await rm(config, { recursive: true });
});
