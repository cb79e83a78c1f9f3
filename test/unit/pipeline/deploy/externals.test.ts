// Values of external secrets and configs, as they were stored outside of the swarm.
import { homedir } from 'node:os';
import { join, relative } from 'node:path';
import { expect, test } from 'vitest';
import type { StackFacts } from '../../../../src/project/compose/facts.ts';
import { readExternalValues } from '../../../../src/pipeline/deploy/externals.ts';
import { readStacks } from '../../../../src/pipeline/deploy/session.ts';
import { withFiles } from '../../project/compose/files.ts';

const stack = {
  secrets: [{ name: 'key', fullName: 'key', isExternal: true }],
  configs: [],
} as unknown as StackFacts;
const read = async (source: { command: string } | { file: string }): Promise<Buffer | undefined> => {
  const [found] = await readExternalValues([stack], { secrets: { key: source }, configs: {}, base: '/' });
  return found?.value;
};

test('a command may print any bytes, and ends with a line break as commands do', async () => {
  expect(await read({ command: String.raw`printf '\377\000k\n\n'` })).toEqual(Buffer.from([255, 0, 107, 10]));
});

test('~ is the home directory in every path of a drill file, also where no shell reads it', async () => {
  await withFiles(
    { 'shop.env': 'TAG=15\n', 'shop.yml': 'services: { db: { image: "postgres:$TAG" } }' },
    async (directory) => {
      const home = (file: string): string => `~/${relative(homedir(), join(directory, file))}`;
      expect(String(await read({ file: home('shop.env') }))).toBe('TAG=15\n');
      const { stacks } = await readStacks(
        { stack: { shop: home('shop.yml') }, env: home('shop.env') },
        '/drills',
      );
      expect(stacks[0]?.services[0]?.image).toBe('postgres:15');
    },
  );
});

test('a command that fails or prints nothing is a mistake in the drill, and not repeated', async () => {
  await expect(read({ command: 'echo Geheimnis >&2; exit 3' })).rejects.toMatchObject({
    blame: 'usage',
    message: 'secrets.key: the command that provides the value failed (exit code 3)',
  });
  await expect(read({ command: 'echo' })).rejects.toThrow(
    'secrets.key: the command that provides the value printed nothing',
  );
});
