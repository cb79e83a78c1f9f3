// Production, for tests: a script runs real servers and their backup programs in the file system of an image, without a network.
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { cached, keyOf } from '../../../src/lab/image/cache.mjs';
import { debianImage, recipeKey } from '../../../src/lab/image/debian.ts';
import type { ImageRecipe } from '../../../src/lab/lab.ts';
import { scriptOf } from './servers.ts';
import { postgresImage } from '../../../src/lab/image/recipes.ts';

/** Postgres with pgBackRest and Barman. */
export const WITH_TOOLS = {
  ...postgresImage,
  role: 'postgres-production',
  debian: { ...postgresImage.debian, packages: [...postgresImage.debian.packages, 'pgbackrest', 'barman'] },
};

/** What it mounts is gone with it, and so is each process. */
const ENTER = `mount -t proc proc "$0/proc" && mount -t sysfs -o ro sys "$0/sys" &&
mount -t tmpfs tmpfs "$0/dev/shm" && ip link set lo up &&
printf '127.0.0.1 localhost %s\\n' "$(hostname)" >"$0/etc/hosts" && exec chroot "$0" bash -euo pipefail -c "$1"`;

/**
 * Returns the folder with what the script has written to /out. It is kept for a day: dumps have their date in them.
 * @param name of a script in `backups/`
 */
export function makeBackups(
  recipe: ImageRecipe,
  name: string,
  env: Readonly<Record<string, string>> = {},
): Promise<string> {
  const script = scriptOf(`backups/${name}`);
  const key = keyOf(recipeKey(recipe), script, env, new Date().toISOString().slice(0, 10));
  return cached(`test-backups/${name}@${key}`, async (path) => {
    const root = await mkdtemp(join(tmpdir(), 'swarm-drill-production-'));
    try {
      await execa('tar', [
        '--extract',
        '--numeric-owner',
        '--file',
        await debianImage(recipe),
        '--directory',
        root,
      ]);
      await mkdir(join(root, 'out'), { mode: 0o777 });
      await execa('chmod', ['755', root]);
      await execa(
        'unshare',
        ['--net', '--mount', '--pid', '--fork', '--kill-child', 'sh', '-c', ENTER, root, script],
        {
          env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', HOME: '/root', LANG: 'C.UTF-8', ...env },
          extendEnv: false,
        },
      );
      await execa('mv', [join(root, 'out'), path]);
    } finally {
      await rm(root, { recursive: true, force: true });
    }
  });
}
