// A drill has read a repository. Until the next night, one of its files is damaged: whatever the newest backup needs is noticed on the same
// machine. Whether that backup still comes back, the tool itself says, without anything that it remembers.
import { readdir, readFile, rm, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { findGone } from '../../src/pipeline/verify/trends/gone.ts';
import { createStage } from '../programs/store/tools.ts';
import type { Night } from '../support/read-night.ts';
import { initRestic } from '../support/restic.ts';
import { WITH_SOURCES } from '../support/program.ts';
import { skipWithout } from '../support/needs.ts';

const READ_NIGHT = fileURLToPath(new URL('../support/read-night.ts', import.meta.url));

const DAMAGES = {
  'is gone': (file: string) => rm(file),
  'is cut off': async (file: string) => truncate(file, Math.floor((await readFile(file)).length / 2)),
  'has another byte': async (file: string) => {
    const bytes = await readFile(file);
    const middle = Math.floor(bytes.length / 2);
    bytes[middle] = (bytes[middle] ?? 0) ^ 1;
    await writeFile(file, bytes);
  },
} as const;

/** Shell commands for `repository` in the working directory. `SHOP` is the folder that is backed up. */
const TOOLS = {
  restic: {
    create: 'true',
    backUp: 'restic --no-cache -r repository backup --host node-1 "$SHOP"; chmod -R u+w repository',
    restoreNewest: 'restic --no-cache --no-lock -r repository restore latest --target restored',
  },
  borg: {
    create: 'borg init -e repokey repository',
    backUp: 'borg create "repository::shop-$(date +%s%N)" "$SHOP"',
    restoreNewest: `newest=$(borg list --last 1 --format '{archive}' repository)
      mkdir restored; cd restored; borg extract "../repository::$newest"`,
  },
} as const;

/** restic waits for most of a minute until it takes a file for lost. */
const SIDE_BY_SIDE = 10;

test.concurrent.for(['restic', 'borg'] as const)(
  'no file of a %s repository that the newest backup needs is replaced by what an earlier night has read',
  { timeout: 580_000 },
  async (name, context) => {
    const tool = TOOLS[name];
    skipWithout(context, name);
    await using stage = await createStage();
    const { path } = stage;
    const shop = join(path, 'shop');
    const shell = (script: string, directory = path) =>
      stage.run(
        {
          SHOP: shop,
          TZ: 'UTC',
          RESTIC_PASSWORD: 'secret',
          BORG_PASSPHRASE: 'secret',
          BORG_BASE_DIR: join(directory, 'home'),
          BORG_RELOCATED_REPO_ACCESS_IS_OK: 'yes',
        },
        // Without an answer, a question of borg is an error.
        ...['env', '-C', directory, 'bash', '-ec', `exec </dev/null; ${script}`],
      );
    const read = async (repository: string): Promise<Night> => {
      const source = JSON.stringify({ [name]: repository, env: join(path, 'backup.env') });
      const cache = { SWARM_DRILL_CACHE: join(path, 'cache') };
      return JSON.parse(
        await stage.run(cache, process.execPath, ...WITH_SOURCES, READ_NIGHT, source, shop),
      ) as Night;
    };

    await writeFile(join(path, 'backup.env'), 'RESTIC_PASSWORD=secret\nBORG_PASSPHRASE=secret\n');
    if (name === 'restic') await initRestic(join(path, 'repository'), 'secret');
    await shell(`mkdir -p shop/dumps shop/uploads; ${tool.create}`);
    for (const night of [1, 2]) {
      await writeFile(join(shop, `dumps/shop-${night}.sql`), `select ${night};`);
      // The times of backups are compared in whole seconds.
      await shell(`head -c 200000 /dev/urandom >shop/uploads/${night}.jpg; ${tool.backUp}; sleep 1`);
    }
    const first = await read(join(path, 'repository'));
    if (!('contents' in first)) throw new Error(`the repository can't be read: ${first.reason}`);
    expect(first.contents).toHaveLength(7);

    /** Whether the next drill is red, or its report says that the newest backup is gone. */
    const isNoticed = (night: Night): boolean =>
      'reason' in night || findGone([first], night, false) !== undefined;
    const found = await readdir(join(path, 'repository'), { recursive: true, withFileTypes: true });
    const files = found
      .filter((one) => one.isFile())
      .map((one) => join(one.parentPath, one.name).slice(path.length + 1));
    const cases = files.flatMap((file) =>
      Object.entries(DAMAGES).map(([how, damage]) => ({ file, how, damage })),
    );
    const results: { damage: string; isWhole: boolean; isNoticed: boolean; night: Night }[] = [];
    const work = async (): Promise<void> => {
      for (let next = cases.pop(); next; next = cases.pop()) {
        const { file, how, damage } = next;
        const copy = join(path, `copy-${cases.length}`);
        await shell(`mkdir ${copy}; cp -a repository ${copy}`);
        await damage(join(copy, file));
        // First: borg repairs some damage when it may write.
        const night = await read(join(copy, 'repository'));
        const isWhole = await shell(`(${tool.restoreNewest}); diff -r "$SHOP" "restored$SHOP"`, copy).then(
          () => true,
          () => false,
        );
        results.push({ damage: `${file} ${how}`, isWhole, isNoticed: isNoticed(night), night });
        await rm(copy, { recursive: true });
      }
    };
    await Promise.all(Array.from({ length: SIDE_BY_SIDE }, work));
    expect(results.filter((one) => one.isWhole === one.isNoticed)).toEqual([]);
  },
);
