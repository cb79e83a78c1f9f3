// Archives of images in every form in which people have them, and what is said about one that is none.
import { mkdtemp, readFile, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { extract, pack } from 'tar-stream';
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { findImages, type ImageSource } from '../../../../src/lab/named/find.ts';
import { listArchive, streamImages } from '../../../../src/lab/named/archive.ts';
import { sha256 } from '../../../../src/support/sha256.ts';

let directory: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'image-archive-'));
});
beforeEach(() => void vi.stubEnv('SWARM_DRILL_CACHE', join(directory, 'cache')));
afterAll(() => rm(directory, { recursive: true }));

type Files = Readonly<Record<string, string | Buffer>>;

async function tarOf(files: Files, links: Readonly<Record<string, string>> = {}): Promise<Buffer> {
  const tar = pack();
  for (const [name, content] of Object.entries(files)) tar.entry({ name }, content);
  for (const [name, linkname] of Object.entries(links)) tar.entry({ name, type: 'symlink', linkname });
  tar.finalize();
  return buffer(tar);
}

async function write(name: string, bytes: Buffer): Promise<string> {
  const path = join(directory, name);
  await writeFile(path, bytes);
  return path;
}

const configOf = (what: string, architecture = 'amd64'): string =>
  JSON.stringify({ architecture, os: 'linux', config: { Labels: { what } } });
const digestOf = (text: string | Buffer): string => `sha256:${sha256(text)}`;
const blob = (text: string | Buffer): string => `blobs/sha256/${sha256(text)}`;

/** As `docker save shop/web:1.4 shop/web:latest postgres:15` writes it before version 25: a layer that both have is there once. */
const saved = (): Promise<Buffer> =>
  tarOf(
    {
      'web.json': configOf('web'),
      'postgres.json': configOf('postgres'),
      'a/layer.tar': 'a layer of both',
      'b/layer.tar': 'a layer of postgres',
      'manifest.json': JSON.stringify([
        { Config: 'web.json', RepoTags: ['shop/web:1.4', 'shop/web:latest'], Layers: ['a/layer.tar'] },
        { Config: 'postgres.json', RepoTags: ['postgres:15'], Layers: ['c/layer.tar', 'b/layer.tar'] },
      ]),
    },
    { 'c/layer.tar': '../a/layer.tar' },
  );

/** As `skopeo copy --all … oci-archive:` writes it: a list for all platforms. */
function layout(
  annotations: object,
  compression = '+gzip',
): { tar: Promise<Buffer>; list: string; arm: string } {
  const files: Record<string, string> = {};
  const add = (content: object | string): { digest: string } => {
    const text = typeof content === 'string' ? content : JSON.stringify(content);
    files[blob(text)] = text;
    return { digest: digestOf(text) };
  };
  const manifests = ['amd64', 'arm64'].map((architecture) =>
    add({
      config: add(configOf('web', architecture)),
      layers: [
        {
          ...add(`layer for ${architecture}`),
          mediaType: `application/vnd.oci.image.layer.v1.tar${compression}`,
        },
      ],
    }),
  );
  const list = add({ manifests });
  files['index.json'] = JSON.stringify({ manifests: [{ ...list, annotations }] });
  files['oci-layout'] = '{"imageLayoutVersion":"1.0.0"}';
  return { tar: tarOf(files), list: list.digest, arm: manifests[1]?.digest ?? '' };
}

const source = (platform = 'linux/amd64'): ImageSource => ({
  findBuilt: async () => undefined,
  platform,
  pull: async ({ local }) => {
    throw new Error(`no registry is asked for ${local} here`);
  },
});

/** Returns what `docker load` gets for these images. */
async function loaded(names: readonly string[], archives: readonly string[], platform?: string) {
  const images = names.map((name) => ({ name, archives }));
  const { loads, missing } = await findImages(images, source(platform));
  const files: Record<string, string> = {};
  for (const load of loads) {
    expect(load.argv).toEqual(['docker', 'load']);
    const entries = extract();
    (await load.open()).pipe(entries as never);
    for await (const entry of entries)
      files[entry.header.name] = (await buffer(entry as never)).toString('utf8');
  }
  const manifest = JSON.parse(files['manifest.json'] ?? '[]') as {
    RepoTags: string[];
    Config: string;
    Layers: string[];
  }[];
  return {
    missing,
    facts: loads.flatMap((load) => load.images),
    contents: Object.fromEntries(
      manifest.map(({ RepoTags: [name = ''], Config, Layers }) => [
        name,
        [files[Config], ...Layers.map((path) => files[path])],
      ]),
    ),
    size: Object.keys(files).length,
  };
}

test.for([
  ['plain', (bytes: Buffer) => bytes],
  ['gzip', gzipSync],
  ['zstd', zstdCompressSync],
] as const)('loads the named images of an archive, and no others: %s', async ([form, compress]) => {
  const path = await write(`saved.${form}`, compress(await saved()));
  const both = await loaded(['shop/web', 'postgres:15'], [path]);
  expect(both.missing).toEqual([]);
  expect(both.contents).toEqual({
    'shop/web:latest': [configOf('web'), 'a layer of both'],
    'postgres:15': [configOf('postgres'), 'a layer of both', 'a layer of postgres'],
  });
  const one = await loaded(['docker.io/shop/web:1.4'], [path]);
  expect(one.contents).toEqual({ 'docker.io/shop/web:1.4': [configOf('web'), 'a layer of both'] });
  expect(one.size).toBe(3);
  expect(one.facts).toEqual([
    {
      role: 'docker.io/shop/web:1.4',
      reference: 'docker.io/shop/web:1.4',
      digest: digestOf(configOf('web')),
      aliases: [digestOf(configOf('web'))],
      source: `archive ${path}`,
      origin: 'archive',
    },
  ]);
});

test('takes from an OCI layout the image for the platform of the lab, and compares its digest', async () => {
  const { tar, list, arm } = layout({ 'io.containerd.image.name': 'registry.example:5000/shop/web:1.4' });
  const path = await write('layout.tar', await tar);
  const name = 'registry.example:5000/shop/web:1.4';
  const contentFor = (architecture: string) => ({
    [name]: [configOf('web', architecture), `layer for ${architecture}`],
  });
  expect((await loaded([name], [path])).contents).toEqual(contentFor('amd64'));
  expect((await loaded([`${name}@${list}`], [path], 'linux/arm64')).contents).toEqual(contentFor('arm64'));
  expect((await loaded([`${name}@${list}`], [path])).facts[0]?.digest).toBe(list);
  expect((await loaded([`${name}@${arm}`], [path])).missing).toEqual([
    expect.objectContaining({
      reason: expect.stringContaining(
        'has the image for linux/arm64, but the lab runs on linux/amd64',
      ) as string,
    }),
  ]);
  const other = digestOf('another');
  expect((await loaded([`${name}@${other}`], [path])).missing).toEqual([
    expect.objectContaining({
      name: `${name}@${other}`,
      reason: expect.stringContaining(`layout.tar has ${name} with ${list}`) as string,
    }),
  ]);
});

test.for(['+gzip', ''])(
  'knows the IDs that the containerd image store gives an image with "tar%s" layers',
  async (compression) => {
    const { tar, list, arm } = layout({ 'io.containerd.image.name': 'web:1' }, compression);
    const path = await write(`ids${compression}.tar`, await tar);
    const aliasesOn = async (platform: string) =>
      (await loaded(['web:1'], [path], platform)).facts[0]?.aliases;
    expect(await aliasesOn('linux/arm64')).toEqual([digestOf(configOf('web', 'arm64')), list, arm]);
    expect(await aliasesOn('linux/amd64')).not.toContain(arm);
  },
);

test.for(['web.json', 'b/layer.tar'])(
  'names the cause if an image lacks %s, and loads the others',
  async (lost) => {
    const { [lost]: _, ...files }: Files = {
      'web.json': configOf('web'),
      'db.json': configOf('db'),
      'a/layer.tar': 'a',
      'b/layer.tar': 'b',
      'manifest.json': JSON.stringify([
        { Config: 'db.json', RepoTags: ['db:1'], Layers: ['a/layer.tar'] },
        { Config: 'web.json', RepoTags: ['web:1'], Layers: ['b/layer.tar'] },
      ]),
    };
    const path = await write(`lacks-${lost[0]}.tar`, await tarOf(files));
    const { contents, missing } = await loaded(['db:1', 'web:1'], [path]);
    expect(Object.keys(contents)).toEqual(['db:1']);
    expect(missing).toHaveLength(1);
    expect(missing[0]?.reason).toContain(
      `has only a part of web:1: ${lost} is missing. The containerd image store`,
    );
  },
);

test('takes an image without a name by its digest, and never by a tag alone', async () => {
  const { tar, list } = layout({ 'org.opencontainers.image.ref.name': '1.4' });
  const path = await write('unnamed.tar', await tar);
  expect((await loaded([`shop/web:1.4@${list}`], [path])).missing).toEqual([]);
  expect((await loaded(['shop/web:1.4'], [path])).missing).toEqual([
    expect.objectContaining({ reason: expect.stringContaining('images without names') as string }),
  ]);
});

test('says of an archive without digests that the one of the compose file was not compared', async () => {
  const path = await write('no-digests.tar', await saved());
  const digest = digestOf('the manifest of the registry');
  expect((await loaded([`postgres:15@${digest}`], [path])).facts).toMatchObject([
    {
      reference: 'postgres:15',
      digest: digestOf(configOf('postgres')),
      source: `archive ${path}, which keeps no digests: not compared with ${digest}`,
    },
  ]);
});

test.for([
  ['a text', async () => Buffer.from('FROM postgres:15\n'.repeat(100)), 'it is not a tar archive'],
  ['an empty file', async () => Buffer.alloc(0), 'it has no manifest.json'],
  ['what `docker export` writes', () => tarOf({ 'etc/passwd': 'root' }), 'it has no manifest.json'],
  ['a copy that broke off', async () => (await saved()).subarray(0, 3000), 'it is truncated'],
  [
    'a compressed copy that broke off',
    async () => gzipSync(await saved()).subarray(0, 200),
    'it is truncated',
  ],
  ['a damaged index', () => tarOf({ 'manifest.json': '[{' }), 'manifest.json is damaged'],
] as const)('says what is wrong with %s', async ([name, bytes, reason]) => {
  const path = await write(`${name.replaceAll(/\W/g, '-')}.tar`, await bytes());
  await expect(listArchive(path)).rejects.toMatchObject({
    code: 'image-archive',
    message: expect.stringContaining(`${path}: ${reason}`) as string,
  });
});

test('says that there is no such file, or that it is a directory', async () => {
  await expect(listArchive(join(directory, 'none.tar'))).rejects.toThrow('there is no such file');
  await expect(listArchive(directory)).rejects.toThrow('expected a tar, got a directory');
});

test('ends the stream with an error when the archive is cut off while it is read', async () => {
  const path = await write('shrinks.tar', await saved());
  const [image] = await listArchive(path);
  await truncate(path, (await readFile(path)).length / 4);
  if (!image) throw new Error('expected an image');
  await expect(buffer(streamImages(path, [{ image, name: 'web:1' }]))).rejects.toThrow(/unexpected end/i);
});
