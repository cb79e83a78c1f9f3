// A drill has the key of an encrypted dump, and somebody kills it at a random moment. The next start leaves no key, no agent and no restored row.
import { randomInt } from 'node:crypto';
import { globSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { embeddedObstacle } from '../../src/lab/embedded.ts';
import { cacheDirectory } from '../../src/support/cache-directory.mjs';
import { dumpOfFullShop } from '../own-backup/support/full-shop.ts';
import { Shop } from '../own-backup/support/shop.ts';
import { DrillRun } from '../support/drill-run.ts';
import { createKey, type GpgKey } from '../support/gpg-key.ts';
import { processesWith } from '../support/processes.ts';
import { swarmDrillWith } from '../support/program.ts';
import { Randomness } from '../support/randomness.ts';
import { needs } from '../support/needs.ts';

/** How often a drill is killed: 20 times in a nightly run. */
const KILLS = Number(process.env['SWARM_DRILL_KILLS'] ?? 3);
/** The moments are drawn from it, so that those of a failure can be tried again. */
const SEED = process.env['SWARM_DRILL_SEED'] ?? String(randomInt(1e9));

const TARGETS = ['the program', 'the drill', 'all processes'] as const;
type Target = (typeof TARGETS)[number];
/** Labs of other tests have the same shop, without this customer. */
const ROW = `customer-of-${process.pid}-${SEED}@shop.example`;

describe(
  `with the seed ${SEED}`,
  needs({ 'the embedded lab': embeddedObstacle() === undefined }, 'gpg'),
  () => {
    const undo = new AsyncDisposableStack();
    /** The temporary folder of the program: its path marks all processes that it starts. */
    let temporary: string;
    let key: GpgKey;
    let drill: string;
    /** How long a run takes that nobody kills, in ms. */
    let duration: number;

    beforeAll(async () => {
      const home = await realpath(await mkdtemp(join(tmpdir(), 'swarm-drill-kills-')));
      undo.defer(() => rm(home, { recursive: true, force: true }));
      temporary = join(home, 'tmp');
      await mkdir(temporary);
      key = await createKey(home);
      const shop = undo.use(await Shop.open());
      const dump = dumpOfFullShop({ orders: 100_000, without: ['grant'] }).replace(
        'customer-299@shop.example',
        ROW,
      );
      await shop.write('dumps/shop.sql.gpg', await key.encrypt(dump));
      await shop.writeImages();
      drill = await shop.writeDrill('killed', {
        from: { directory: '../dumps', key: key.file, 'passphrase-file': key.passphraseFile },
        restore: {
          db: { postgres: '/shop.sql.gpg' },
          uploads: { empty: 'this drill is about the database' },
        },
      });
    }, 600_000);
    afterAll(() => undo.disposeAsync());

    const start = (): Promise<DrillRun> => DrillRun.start({ TMPDIR: temporary }, drill);

    async function ownProcesses(name = ''): Promise<number[]> {
      const read = (pid: string, file: string) => readFile(`/proc/${pid}/${file}`, 'utf8').catch(() => '');
      const found: number[] = [];
      for (const pid of await readdir('/proc'))
        if (/^\d+$/.test(pid) && (await read(pid, 'environ')).includes(`TMPDIR=${temporary}\0`))
          if ((await read(pid, 'comm')).startsWith(name)) found.push(Number(pid));
      return found;
    }

    const inMemory = ['/dev/shm', `/run/user/${process.getuid?.()}`];
    const namedLikeKey = (): string[] => [
      '(',
      ...key.parts.flatMap((name) => ['-name', name, '-o']),
      '-false',
      ')',
      '-print',
    ];
    const withText = (): string[] => ['-exec', 'grep', '-lsF', '-e', ROW, '-e', key.owner, '{}', '+'];

    /** Returns the files that are younger than `marker`, and that `which` prints. */
    async function findFiles(
      places: readonly string[],
      marker: string,
      which: readonly string[],
    ): Promise<string[]> {
      // Files of other labs come and go while it looks.
      const { stdout } = await execa('find', [...places, '-type', 'f', '-newer', marker, ...which], {
        reject: false,
      });
      return stdout.split('\n').filter(Boolean);
    }

    /** Returns the files with the key, its owner's name or a restored row. */
    async function findSecrets(marker: string): Promise<string[]> {
      const places = [temporary, ...inMemory, cacheDirectory()];
      return [
        ...(await findFiles(places, marker, namedLikeKey())),
        ...(await findFiles(places, marker, withText())),
      ];
    }

    async function mark(): Promise<string> {
      const marker = join(temporary, '../marker');
      await writeFile(marker, '');
      return marker;
    }

    test('a drill that nobody kills has the key and the rows while it runs, and leaves none', async () => {
      const marker = await mark();
      const began = performance.now();
      await using run = await start();
      const seen = new Set<string>();
      let hasEnded = false;
      void run.program.then(() => (hasEnded = true));
      // The key is there for seconds, and a look at the cache may take longer.
      const watch = async (what: string, look: () => Promise<readonly string[]>): Promise<void> => {
        while (!hasEnded && !seen.has(what)) {
          if ((await look()).length > 0) seen.add(what);
          await sleep(100);
        }
      };
      await watch('key', () => findFiles(inMemory, marker, namedLikeKey()));
      // Only in its own lab: others may write gigabytes meanwhile.
      const lab = join(cacheDirectory(), 'running', `${run.program.pid}-*`);
      await watch('rows', () => findFiles([temporary, ...globSync(lab)], marker, withText()));
      await run.program;
      duration = performance.now() - began;
      const { exitCode, stdout } = await run.program;
      expect({ exitCode, stdout }).toMatchObject({ exitCode: 0 });
      expect(seen).toEqual(new Set(['key', 'rows']));
      expect(await findSecrets(marker)).toEqual([]);
      expect(await ownProcesses()).toEqual([]);
    }, 600_000);

    async function runUntilGpg(share: number): Promise<DrillRun> {
      const run = await start();
      await vi.waitUntil(async () => (await ownProcesses('gpg')).length > 0, {
        timeout: 120_000,
        interval: 10,
      });
      await sleep(share * 1000);
      return run;
    }

    /** Returns a run that still goes on. How long one takes depends on what else the machine does. */
    async function runFor(share: number): Promise<DrillRun> {
      for (;;) {
        const began = performance.now();
        const run = await start();
        const moment = sleep(share * duration, 'due', { ref: false });
        if ((await Promise.race([moment, run.program])) === 'due') return run;
        duration = performance.now() - began;
        await run[Symbol.asyncDispose]();
      }
    }

    const random = new Randomness(SEED);
    const kills = Array.from({ length: KILLS }, (_, index) => ({
      target: TARGETS[index % TARGETS.length] as Target,
      // Every other one soon after GPG has started: it works for a small part of the time.
      withGpg: index % 2 === 0,
      share: random.below(1000) / 1000,
    }));

    test.for(kills)(
      'SIGKILL to $target, GPG at work: $withGpg, at $share of the time',
      { timeout: 600_000 },
      async ({ target, withGpg, share }) => {
        const marker = await mark();
        await using run = await (withGpg ? runUntilGpg(share) : runFor(share));
        const program = run.program.pid as number;
        const own = await ownProcesses();
        const ofDrill = (await processesWith('drill-main')).filter((pid) => own.includes(pid));
        const pids: Readonly<Record<Target, readonly number[]>> = {
          'the program': [program],
          'the drill': ofDrill.length === 0 ? [program] : ofDrill,
          'all processes': own,
        };
        for (const pid of pids[target])
          try {
            process.kill(pid, 'SIGKILL');
          } catch {
            // It has just ended.
          }
        await run.program;
        const cleaned = await swarmDrillWith({ TMPDIR: temporary }, 'clean');
        expect(cleaned).toMatchObject({ exitCode: 0 });
        expect(await findSecrets(marker)).toEqual([]);
        expect(await ownProcesses()).toEqual([]);
        expect(await readdir(temporary)).toEqual([]);
      },
    );
  },
);
