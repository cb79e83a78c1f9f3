// Which files of this machine a stack gets in the lab: those that come with its project, and no data.
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { mkdir, mkdtemp, rm, symlink, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { extract } from 'tar-stream';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { StackFacts } from '../../../../src/project/compose/facts.ts';
import { readStack } from '../../../../src/project/compose/read-stack.ts';
import { copyToNode, createBindSources } from '../../../../src/pipeline/deploy/host-files.ts';
import { sortPlaces } from '../../../../src/pipeline/locate/origins/sort.ts';
import type { Node } from '../../../../src/lab/swarm/node/node.ts';

let project = '';
beforeEach(async () => {
  project = await mkdtemp(join(tmpdir(), 'swarm-drill-files-'));
  const settings = ['web.conf', 'conf/site.conf', 'conf/conf.d/tls.conf'];
  for (const name of [...settings, 'data/customers.txt', 'conf/db/rows', 'home/home.db']) {
    await mkdir(dirname(join(project, name)), { recursive: true });
    await writeFile(join(project, name), name);
  }
});
afterEach(() => rm(project, { recursive: true }));

/** What a node has after it was prepared for the stack. @param there paths that it has before */
async function prepare(mounts: readonly string[], there: readonly string[] = []) {
  const services = { web: { image: 'web', volumes: mounts } };
  await writeFile(join(project, 'shop.yml'), JSON.stringify({ services }));
  const stack = await readStack('shop', [join(project, 'shop.yml')], {});
  const options = { targets: [], leftOut: new Set<string>(), isStored: async () => false };
  const { ofProject } = await sortPlaces([stack], options);
  const files: Record<string, string> = {};
  const directories: string[] = [];
  const exec = async (argv: readonly string[], { input }: { readonly input?: Readable } = {}) => {
    if (argv[0] === 'mkdir') directories.push(...argv.slice(2));
    if (argv[0] === 'sh')
      return argv
        .slice(4)
        .filter((path) => !there.includes(path))
        .map((path) => `${path}\0`)
        .join('');
    if (input)
      for await (const entry of input.pipe(extract()))
        files[`/${entry.header.name}`] = entry.header.linkname ?? String(await buffer(entry));
    return '';
  };
  const engine = { images: { inspect: async () => ({ Config: {} }) } };
  await createBindSources({ exec, engine } as unknown as Node, stack, { ofProject });
  const own = (path: string): string => path.replace(`${project}/`, '');
  return {
    directories: directories.map(own),
    files: Object.fromEntries(Object.entries(files).map(([path, text]) => [own(path), text])),
  };
}

test('what the service only reads is copied, also links; what it writes to is never copied', async () => {
  await symlink('site.conf', join(project, 'conf/default'));
  const mounts = ['./web.conf:/etc/web.conf:ro', './conf:/etc/web:ro', './conf/db:/db', './data:/data'];
  expect(await prepare([...mounts, './home:/etc/app'])).toEqual({
    files: {
      'web.conf': 'web.conf',
      'conf/site.conf': 'conf/site.conf',
      'conf/conf.d/tls.conf': 'conf/conf.d/tls.conf',
      'conf/default': 'site.conf',
    },
    directories: ['conf', 'conf/db', 'data', 'home'],
  });
});

test('a node gets the files of a host that it lacks, and keeps its own', async () => {
  const mounts = ['/etc/passwd:/etc/passwd:ro', '/var/run/docker.sock:/var/run/docker.sock'];
  expect(await prepare(mounts, ['/var/run/docker.sock'])).toMatchObject({
    files: { '/etc/passwd': expect.stringContaining('root') as string },
    directories: [],
  });
  expect(await prepare(mounts, ['/var/run/docker.sock', '/etc/passwd'])).toEqual({
    files: {},
    directories: [],
  });
});

test('/etc/timezone is a file, also if this machine has none', async ({ onTestFinished }) => {
  const { statSync } = fs;
  const lacking = vi
    .spyOn(fs, 'statSync')
    .mockImplementation((path, options) => (path === '/etc/timezone' ? undefined : statSync(path, options)));
  syncBuiltinESMExports();
  onTestFinished(() => {
    lacking.mockRestore();
    syncBuiltinESMExports();
  });
  expect(await prepare(['/etc/timezone:/etc/timezone:ro'])).toEqual({
    files: { '/etc/timezone': 'Etc/UTC\n' },
    directories: [],
  });
});

test('a file of gigabytes is read piece by piece', async () => {
  const map = join(project, 'planet.osm.pbf');
  await writeFile(map, '');
  await truncate(map, 3 * 2 ** 30);
  let bytes = 0;
  const exec = async (_: unknown, { input }: { readonly input: AsyncIterable<Buffer> }): Promise<void> => {
    for await (const chunk of input) if ((bytes += chunk.length) > 2 ** 20) return;
  };
  const stack = { files: [map], envFiles: [], secrets: [], configs: [] };
  await copyToNode({ exec } as unknown as Node, stack as unknown as StackFacts, {});
  expect(bytes).toBeGreaterThan(2 ** 20);
});
