// What an expectation about files counts, with the Python of this machine.
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { COUNT } from '../../src/pipeline/verify/expect/questions.ts';

test('counts files with something in them, also below directories, hidden and linked ones', async () => {
  const volume = await mkdtemp(join(tmpdir(), 'swarm-drill-count-'));
  try {
    await mkdir(join(volume, 'live'));
    await writeFile(join(volume, '.account'), 'key');
    await writeFile(join(volume, 'live/cert1.pem'), 'certificate');
    await symlink('cert1.pem', join(volume, 'live/cert.pem'));
    // The engine leaves such a file where it mounts a config into the volume.
    await writeFile(join(volume, 'cli.ini'), '');
    const count = async (pattern: string): Promise<string | undefined> => {
      const { stdout } = await execa('python3', ['-c', COUNT.replace('/volume/', `${volume}/`)], {
        input: pattern,
      });
      return stdout.split(' ')[0];
    };
    expect(await count('**')).toBe('3');
    expect(await count('live/*.pem')).toBe('2');
    expect(await count('cli.ini')).toBe('0');
  } finally {
    await rm(volume, { recursive: true });
  }
});
