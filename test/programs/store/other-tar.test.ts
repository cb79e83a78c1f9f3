// Machines whose `tar` is not GNU's: Alpine has that of BusyBox, macOS that of BSD.
import { mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { armor, Encrypter } from 'age-encryption';
import { execa } from 'execa';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { openStore } from '../../../src/sources/open.ts';
import { createStage } from './tools.ts';
import { needs, skipWithout } from '../../support/needs.ts';

beforeEach((context) => skipWithout(context, 'GNU tar'));

const pathOf = async (program: string): Promise<string> => (await execa('which', [program])).stdout;

describe('with tar of', needs('busybox', 'bsdtar'), () => {
  test.for(['busybox', 'bsdtar'])(
    '%s, reads an archive with gtar, and blames none without',
    async (other) => {
      await using stage = await createStage();
      await stage.run(
        {},
        'sh',
        '-euc',
        'mkdir data bin; echo one >data/1; tar -czf shop-2026-12-20.tgz data',
      );
      const programs = join(stage.path, 'bin');
      await mkdir(programs, { recursive: true });
      for (const [name, program] of [
        ['tar', other],
        ['gzip', 'gzip'],
        ['sh', 'sh'],
      ] as const)
        await symlink(await pathOf(program), join(programs, name));
      const gnu = await pathOf('tar');
      const list = async (): Promise<string[]> => {
        const [point] = await (await openStore({ archives: stage.path }, { base: '/' })).points();
        return [...((await point?.listAll('/')) ?? [])].map(({ path }) => path);
      };
      const path = process.env['PATH'];
      try {
        vi.stubEnv('PATH', programs);
        await expect(list()).rejects.toMatchObject({
          blame: 'usage',
          message: expect.stringContaining('GNU tar is required, but this machine has ') as string,
          hint: expect.stringContaining('`apk add tar` on Alpine') as string,
        });
        await symlink(gnu, join(programs, 'gtar'));
        expect(await list()).toContain('/data/1');
      } finally {
        vi.stubEnv('PATH', path);
      }
    },
  );

  test('and other programs of BusyBox, reads an archive that age wrote as text', async () => {
    await using stage = await createStage();
    await stage.run({}, 'sh', '-euc', 'mkdir data bin; echo one >data/1; tar -cf shop.tar data');
    const encrypter = new Encrypter();
    encrypter.setPassphrase('example');
    encrypter.setScryptWorkFactor(10);
    const sealed = await encrypter.encrypt(await readFile(join(stage.path, 'shop.tar')));
    await writeFile(join(stage.path, 'shop-2026-12-20.tar.age'), armor.encode(sealed));
    await writeFile(join(stage.path, 'passphrase'), 'example\n');
    const busybox = await pathOf('busybox');
    for (const name of ['sh', 'sed', 'base64']) await symlink(busybox, join(stage.path, 'bin', name));
    await symlink(await pathOf('tar'), join(stage.path, 'bin/gtar'));
    vi.stubEnv('PATH', join(stage.path, 'bin'));
    try {
      const source = { archives: stage.path, 'passphrase-file': 'passphrase' };
      const [point] = await (await openStore(source, { base: stage.path })).points();
      expect([...((await point?.listAll('/')) ?? [])].map(({ path }) => path)).toContain('/data/1');
    } finally {
      vi.unstubAllEnvs();
    }
  });
});
