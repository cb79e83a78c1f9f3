// Images of users in a lab with an engine of theirs, which is an HTTP server here that answers as a real one.
import { expect, test } from 'vitest';
import { connect } from '../../../../src/lab/engine/connect.ts';
import { checkImage } from '../../../../src/lab/named/check.ts';
import { findImages } from '../../../../src/lab/named/find.ts';
import { engineSource } from '../../../../src/lab/named/sources.ts';
import { HttpServer, type Reply } from '../../../support/http-server.ts';

const DIGEST = `sha256:${'a'.repeat(64)}`;

/** An engine that has some images; a pull adds one, or is refused with a message. */
const engineWith = (images: readonly string[], refusals: Readonly<Record<string, string>> = {}) => {
  const there = new Set(images);
  return HttpServer.start(({ path }): Reply => {
    const { pathname, searchParams } = new URL(path, 'http://engine');
    if (pathname.startsWith('/volumes')) return { status: 200, body: { Volumes: [] } };
    if (pathname === '/info') return { status: 200, body: { Architecture: 'x86_64' } };
    const [, inspected] = /^\/images\/(.*)\/json$/.exec(decodeURIComponent(pathname)) ?? [];
    if (inspected !== undefined)
      return there.has(inspected)
        ? { status: 200, body: { Id: `id of ${inspected}`, RepoDigests: [`${inspected}@${DIGEST}`] } }
        : { status: 404, body: { message: `No such image: ${inspected}` } };
    const [from, tag] = [searchParams.get('fromImage') ?? '', searchParams.get('tag') ?? ''];
    const pulled = `${from}${tag.startsWith('sha256:') ? '@' : ':'}${tag}`;
    if (refusals[pulled] !== undefined)
      return { status: 200, body: `${JSON.stringify({ errorDetail: { message: refusals[pulled] } })}\n` };
    there.add(pulled);
    return { status: 200, body: '{"status":"done"}\n' };
  });
};

const pulls = ({ received }: HttpServer): number =>
  received.filter(({ path }) => path.startsWith('/images/create')).length;

async function find(server: HttpServer, ...names: string[]) {
  const engine = connect(server.url);
  const source = engineSource(engine, await engine.info());
  const { loads, missing } = await findImages(
    names.map((name) => ({ name })),
    source,
  );
  return { facts: loads.flatMap(({ images }) => images), missing };
}

test('takes what the engine has, and pulls the rest by its digest where the name has one', async () => {
  await using server = await engineWith(['shop/web:1.4']);
  const { facts, missing } = await find(server, 'shop/web:1.4', `registry.example:5000/db:1@${DIGEST}`);
  expect(missing).toEqual([]);
  expect(Object.fromEntries(facts.map(({ reference, source }) => [reference, source]))).toEqual({
    'shop/web:1.4': "the lab's engine, which had it",
    'registry.example:5000/db:1': 'registry',
  });
  expect(facts.map(({ digest }) => digest)).toEqual([DIGEST, DIGEST]);
  expect(pulls(server)).toBe(1);
});

test('lists every image that is missing, in the words of the engine', async () => {
  const denied = 'pull access denied for shop/web, repository does not exist or may require docker login';
  const limited = 'toomanyrequests: You have reached your pull rate limit';
  // As the containerd image store says it.
  const noTag =
    'failed to resolve reference "registry.example/shop/api:1": registry.example/shop/api:1: not found';
  const noPlatform = 'no match for platform in manifest: not found';
  await using server = await engineWith([], {
    'shop/api:1': noTag,
    'shop/cam:1': noPlatform,
    'shop/web:1': denied,
    'shop/worker:1': limited,
  });
  expect(
    (await find(server, 'shop/worker:1', 'shop/web:1', 'shop/api:1', 'shop/cam:1')).missing,
  ).toMatchObject([
    { name: 'shop/api:1', blame: 'finding' },
    { name: 'shop/cam:1', blame: 'lab' },
    { name: 'shop/web:1', reason: denied, blame: 'finding' },
    // Says nothing about the backup.
    { name: 'shop/worker:1', reason: limited, blame: 'lab' },
  ]);
});

test('refuses to have two digests under one name, and gives a name without one the same image', async () => {
  await using server = await engineWith([]);
  const other = `sha256:${'b'.repeat(64)}`;
  const { facts, missing } = await find(server, 'web:1', `web:1@${DIGEST}`, `web:1@${other}`);
  expect(facts).toMatchObject([{ reference: 'web:1', digest: DIGEST }]);
  expect(missing).toEqual([
    {
      name: `web:1@${other}`,
      reason: `another drill of this run uses the image web:1 with a different digest, ${DIGEST}`,
      hint: 'Run the two drills separately, or use the same digest in both.',
      blame: 'usage',
    },
  ]);
});

test('pulls the image for the platform that a compose file names', async () => {
  await using server = await engineWith([]);
  const engine = connect(server.url);
  await findImages(
    [{ name: 'shop/web:1', platform: 'linux/arm64/v8' }],
    engineSource(engine, await engine.info()),
  );
  expect(server.received.map(({ path }) => decodeURIComponent(path)).join()).toMatch(
    /images\/create\?[^,]*platform=linux\/arm64(?:[&,]|$)/,
  );
});

/** An engine on ARM, whose registry has an image for one processor. @param isListed whether the registry says so before a pull */
function armEngine(architecture: string, isListed: boolean, startError: string): Promise<HttpServer> {
  let isPulled = false;
  return HttpServer.start(({ path }): Reply => {
    const { pathname, searchParams } = new URL(path, 'http://engine');
    if (pathname === '/info') return { status: 200, body: { Architecture: 'aarch64' } };
    if (pathname.startsWith('/volumes')) return { status: 200, body: { Volumes: [] } };
    if (pathname.startsWith('/distribution/')) {
      const Platforms = [
        { os: 'linux', architecture },
        { os: 'unknown', architecture: 'unknown' },
      ];
      return { status: 200, body: isListed ? { Platforms } : {} };
    }
    if (pathname === '/containers/create') return { status: 500, body: { message: startError } };
    if (pathname !== '/images/create')
      return isPulled
        ? { status: 200, body: { Id: DIGEST, RepoDigests: [], Os: 'linux', Architecture: architecture } }
        : { status: 404, body: { message: 'No such image' } };
    isPulled = searchParams.get('platform') === `linux/${architecture}`;
    return isPulled
      ? { status: 200, body: '{"status":"done"}\n' }
      : {
          status: 404,
          body: { message: 'no matching manifest for linux/arm64/v8 in the manifest list entries' },
        };
  });
}

const EMULATED = 'stat /bin/true: no such file or directory';

test.for([
  ['amd64', true, EMULATED, undefined],
  ['amd64', false, EMULATED, undefined],
  ['amd64', true, 'exec format error', /is for linux\/amd64, and the engine's machine can't run/],
  ['s390x', true, EMULATED, /only for linux\/s390x.*not for linux\/arm64/],
] as const)(
  'on ARM, takes an image only for %s if the engine emulates amd64 (%#)',
  async ([architecture, isListed, startError, reason]) => {
    await using server = await armEngine(architecture, isListed, startError);
    const engine = connect(server.url);
    const checked = await checkImage({ name: 'shop/maps:1' }, engineSource(engine, await engine.info()));
    expect(checked.isThere).toBe(architecture === 'amd64');
    expect(checked.detail.includes('emulates')).toBe(isListed && architecture === 'amd64');
    const { facts, missing } = await find(server, 'shop/maps:1');
    expect(facts).toHaveLength(reason ? 0 : 1);
    expect(missing).toMatchObject(
      reason ? [{ blame: 'lab', reason: expect.stringMatching(reason) as string }] : [],
    );
  },
);
