import { once } from 'node:events';
import { access, writeFile } from 'node:fs/promises';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { monotonic, seconds } from '../../src/support/clock.ts';
import { describeError as described, type DrillError } from '../../src/support/errors.ts';
import { redactPasswords } from '../../src/support/redaction/passwords.ts';
import { waitUntil } from '../../src/support/poll.ts';
import { withTrace } from '../../src/support/trace.ts';
import { runGit, tryGit, createTemporaryDirectory } from '../../src/support/program/git.ts';
import { readWorkTree, requireCommitted } from '../../src/pipeline/backup/methods/stack/git/work-tree.ts';
import { runProgram } from '../../src/support/program/command.ts';
import { createGitRepository } from '../support/git-repository.ts';
import { needs } from '../support/needs.ts';

const nothing = (): void => undefined;
const SILENT = { stepStarted: nothing, stepEnded: nothing, waiting: nothing };

test('ends with a finding when a remote accepts the connection and stays silent', async () => {
  const silent = createServer(() => undefined).listen(0, '127.0.0.1');
  await once(silent, 'listening');
  const { port } = silent.address() as AddressInfo;
  await expect(
    runGit(tmpdir(), ['ls-remote', `git://127.0.0.1:${port}/shop.git`], { limit: seconds(0.5) }),
  ).rejects.toMatchObject({
    blame: 'finding',
    message: expect.stringMatching(/^git ls-remote: .*timed out/i),
  });
  silent.close();
});

test('does not wait for an ssh with a silent remote when it is cancelled', async () => {
  const stop = new AbortController();
  const reason = new Error('Ctrl-C');
  await using directory = await createTemporaryDirectory();
  const ssh = join(directory.path, 'ssh');
  await writeFile(ssh, '#!/bin/sh\n: >"$0.began"\nexec sleep 30\n', { mode: 0o755 });
  const asking = withTrace(SILENT, stop.signal, () =>
    runGit(tmpdir(), ['ls-remote', 'ssh://vault/shop.git'], {
      environment: { GIT_SSH_COMMAND: ssh, GIT_SSH_VARIANT: 'simple' },
    }),
  );
  const stopped = expect(asking).rejects.toBe(reason);
  await waitUntil('ssh to begin', async () => {
    await access(`${ssh}.began`);
    return { done: true };
  });
  const began = monotonic();
  stop.abort(reason);
  await stopped;
  expect(monotonic() - began).toBeLessThan(15);
});

test('names the subcommand and the last line of git, and redacts passwords', async () => {
  const message = await runGit(
    tmpdir(),
    ['-c', 'core.x=y', 'fetch', 'https://me:geheim@127.0.0.1:9/shop.git'],
    {
      code: 'no-remote',
    },
  ).catch(described);
  expect(message).toMatch(/^git fetch: /);
  expect(message).not.toContain('geheim');
  expect(redactPasswords('ssh://git@host/a https://me:p%40ss@host/b')).toBe(
    'ssh://git@host/a https://me@host/b',
  );
});

test.for(['geheim', 'geheim:x', 'geheim:'])(
  'redacts a token that is the account of an address: %s@',
  async (account) => {
    // git refuses the protocol, and so connects to nothing.
    const args = ['-c', 'protocol.https.allow=never', 'ls-remote', `https://${account}@git.invalid/shop.git`];
    // The error itself must lack it, because its output is not always redacted.
    await expect(runGit(tmpdir(), args)).rejects.toMatchObject({
      command: 'git -c protocol.https.allow=never ls-remote https://git.invalid/shop.git',
    });
  },
);

test('returns undefined when git exits with an error', async () => {
  expect(await tryGit(tmpdir(), ['rev-parse', '--verify', 'nothing'])).toBeUndefined();
});

test(
  'says that a clone belongs to another user, and advises the command that helps',
  needs('root'),
  async () => {
    await using repository = await createGitRepository({ 'stack.yml': 'services: {}\n' });
    const { directory } = repository;
    const home = join(directory, '..');
    await runProgram('chown', ['-R', '999:999', directory]);
    const read = () =>
      runGit(directory, ['rev-parse', 'HEAD'], { environment: { HOME: home, SUDO_UID: '' } });
    const failure = (await read().catch((error: unknown) => error)) as DrillError;
    expect(failure.message).toBe(`git rev-parse: ${directory} belongs to another user`);
    const command = /^Run (git .+)$/.exec(failure.hint ?? '')?.[1] ?? '';
    await runProgram('sh', ['-c', command], { env: { HOME: home } });
    expect(await read()).toMatch(/^[0-9a-f]{40}$/);
  },
);

test('refuses only changes of files that the stack uses', async () => {
  await using repository = await createGitRepository({ 'shop/stack.yml': 'services: {}\n', 'blog.yml': '' });
  await repository.write({ 'blog.yml': 'changed', 'shop/draft ü.yml': '', 'shop/html/new': '' });
  const state = await readWorkTree({ directory: join(repository.directory, 'shop'), compose: ['stack.yml'] });
  expect(() => requireCommitted(state, ['shop/stack.yml', 'shop/htm'])).not.toThrow();
  expect(() => requireCommitted(state, ['shop/stack.yml', 'shop/html'])).toThrow(/: \?\? shop\/html\/new$/);
  expect(() => requireCommitted(state, ['.'])).toThrow(/: M blog.yml, \?\? shop\/draft ü.yml, /);
});
