// `restore --check-only` up to the engine. test/restore/project.test.ts checks a running application.
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { createJobProject } from '../../support/job-project.ts';
import { MAIN } from '../../support/program.ts';

const { home, write } = await createJobProject();
await write('shop.yml', {
  services: { web: { image: 'python:3.13-slim', volumes: ['files:/data'] } },
  volumes: { files: {} },
});
await write('drills/shop.drill.yml', {
  stack: { shop: '../shop.yml' },
  from: { directory: '../no-backup' },
  restore: { files: { files: '/files.tar' } },
});

const check = (...words: string[]) =>
  execa(
    process.execPath,
    [MAIN, 'restore', 'shop', '--check-only', '--engine', `unix://${home}/none.sock`, ...words],
    { cwd: home, reject: false },
  );

test.each(['--set-aside', '--at=2026-12-20', '--only=files', '--dry-run'])('refuses %s', async (option) => {
  expect(await check(option)).toMatchObject({
    exitCode: 64,
    stderr: expect.stringContaining('cannot be used with'),
  });
});

test('refuses a second drill', async () => {
  expect(await check('wiki')).toMatchObject({
    exitCode: 64,
    stderr: expect.stringContaining('--check-only needs exactly one drill'),
  });
});

test('goes to the engine without looking for the backup', async () => {
  expect((await check()).stderr).toContain('does not answer');
});
