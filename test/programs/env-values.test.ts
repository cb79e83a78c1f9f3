// Which files count as private env files, with the real git.
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { registerSecrets } from '../../src/pipeline/backup/job/secrets.ts';
import { redactJobOutput } from '../../src/support/redaction/job-output.ts';
import { forgetKnown } from '../../src/support/redaction/names.ts';
import { createGitRepository } from '../support/git-repository.ts';

afterEach(forgetKnown);

const register = (directory: string, names: readonly string[]): Promise<void> =>
  registerSecrets(
    names.map((name) => ({ path: `/srv/${name}`, from: join(directory, name) })),
    [],
  );

test('hides the values of the files that git ignores, and no others', async () => {
  await using repository = await createGitRepository({
    '.gitignore': '.env\nprivate/\n*.env\n',
    'defaults.conf': 'TARGET=committed-setting\n',
  });
  const files = {
    '.env': 'HOOK="https://chat.example/hook-value" # chat\r\nexport PING=ping-value\r\n',
    'private/backup.conf': 'NOW=$(date)\nBUCKET=bucket-value\n',
    'private/backup': 'A=ab\nJOINED=${A}-joined-$A\n',
    'tracked.env': 'ZONE=tracked-setting\n',
    '.env.example': 'HOOK=untracked-setting\n',
  };
  await repository.write(files);
  await repository.git('add', '--force', 'tracked.env');
  await register(repository.directory, [...Object.keys(files), 'defaults.conf']);
  const kept = 'committed-setting tracked-setting untracked-setting';
  expect(
    redactJobOutput(`https://chat.example/hook-value ping-value bucket-value ab-joined-ab ${kept}`),
  ).toBe(`… … … … ${kept}`);
});

test('hides the values of an env file outside of git, also if it is not UTF-8', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'swarm-drill-env-'));
  await writeFile(
    join(folder.path, 'backup.env'),
    Buffer.from('# f\xfcr den Chat\nHOOK=hook-value\n', 'latin1'),
  );
  await writeFile(join(folder.path, 'backup.sh'), 'TARGET=script-setting\n');
  await register(folder.path, ['backup.env', 'backup.sh']);
  expect(redactJobOutput('hook-value script-setting')).toBe('… script-setting');
});
