// The template volume: one run fills it, and the next run can remove what a killed one left.
import { Readable } from 'node:stream';
import { expect, test, vi } from 'vitest';
import { OWNER_LABEL, ownerOf, RUN_LABEL } from '../../../src/lab/labels.ts';
import { prepare } from '../../../src/lab/prepare.ts';
import { InMemoryCluster, InMemoryEngine } from '../../support/in-memory-engine.ts';

const options = {
  workloads: [],
  engineVersions: [],
  named: [],
} as const;

test('unpacks the images once for two first runs side by side, in a container that names its run', async () => {
  const found: unknown[] = [];
  const engine = new InMemoryEngine(new InMemoryCluster(), {}, []);
  vi.spyOn(engine.imageNames, 'has').mockReturnValue(true);
  engine.programs['docker'] = async ({ argv: [, command] }) => {
    if (command === 'version') found.push(...(await engine.containers.list()));
    return {};
  };
  const [first, second] = await Promise.all([prepare(engine, options), prepare(engine, options)]);
  expect(first).toEqual(second);
  expect(found).toEqual([
    expect.objectContaining({
      Labels: { [RUN_LABEL]: 'template', [OWNER_LABEL]: ownerOf(process.pid) },
    }),
  ]);
  expect(await engine.containers.list({ all: true })).toEqual([]);
});

test('has a template for each digest of an image, and for each platform of an index', async () => {
  const engine = new InMemoryEngine(new InMemoryCluster(), {}, []);
  vi.spyOn(engine.imageNames, 'has').mockReturnValue(true);
  engine.programs['docker'] = async () => ({});
  const image = { role: 'web:1', reference: 'web:1', source: '', origin: 'registry' } as const;
  const load = (digest: string, ...aliases: string[]) => ({
    images: [{ ...image, digest, aliases }],
    argv: ['docker', 'load'],
    open: async () => Readable.from(['an image']),
  });
  const templates = new Set<string>();
  for (const named of [
    [],
    [load('sha256:5678')],
    [load('sha256:9abc', 'amd64')],
    [load('sha256:9abc', 'arm64')],
  ])
    templates.add((await prepare(engine, { ...options, named })).template);
  expect(templates.size).toBe(4);
});

test('refuses an engine on which no node can start a container, and keeps no template of it', async () => {
  const engine = new InMemoryEngine(new InMemoryCluster(), {}, []);
  vi.spyOn(engine.imageNames, 'has').mockReturnValue(true);
  const said = 'runc create failed: unable to apply cgroup configuration: permission denied';
  engine.programs['docker'] = async ({ argv: [, command] }) => {
    if (command === 'images') return { stdout: 'd34bcbe57fab\n' };
    return command === 'run' ? { exitCode: 125, stderr: said } : {};
  };
  for (const _ of ['first run', 'second run'])
    await expect(prepare(engine, options)).rejects.toMatchObject({
      code: 'unfit-engine',
      blame: 'lab',
      message: expect.stringContaining(said) as string,
    });
});
