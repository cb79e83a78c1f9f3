// Seeded property tests of the readers of other tools' formats, against those tools. SEED and RUNS draw others, and more.
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import * as fc from 'fast-check';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { findCompose } from '../../../src/lab/compose-program.ts';
import { readVariablesFile } from '../../../src/project/compose/variables-file.ts';
import { readPaths } from '../../../src/pipeline/locate/search/dated-paths.ts';
import { unpackCommand } from '../../../src/pipeline/restore/unpack.ts';
import { matches } from '../../../src/sources/find.ts';
import { openStore } from '../../../src/sources/open.ts';
import { pickItem } from '../../../src/sources/pick.ts';
import { parseEnvFile } from '../../../src/support/env-file/env-file.ts';
import { quoteForShell } from '../../../src/support/program/shell.ts';
import { forgetKnown, knowSecrets } from '../../../src/support/redaction/names.ts';
import { harmless } from '../../../src/support/redaction/sentence.ts';
import { shownScript } from '../../../src/support/redaction/shell.ts';
import { needs } from '../../support/needs.ts';

const runs = (usual: number) => ({
  seed: Number(process.env['SEED'] ?? 1),
  numRuns: usual * Number(process.env['RUNS'] ?? 1),
});
const textOf = (characters: string, minLength = 0) =>
  fc.string({ unit: fc.constantFrom(...characters), minLength, maxLength: 10 });
const ANY = 'ab1 \t#$\\"\'`{}()[]*?!~;&|<>=:,%ä€';

let home: string;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-properties-'));
});
afterEach(() => rm(home, { recursive: true }));

const reference = fc.constantFrom(
  '${KNOWN}',
  '${UNSET:-a.b}',
  '${KNOWN:+x}',
  '${UNSET-$KNOWN}',
  '${EMPTY:-y}',
);
const singleQuoted = (characters: string) => textOf(characters.replace("'", '')).map((text) => `'${text}'`);
const doubleQuoted = (characters: string) =>
  fc
    .array(
      fc.oneof(
        reference,
        textOf(characters).map((text) => text.replaceAll(/["\\$`]/g, '\\$&')),
      ),
      { maxLength: 3 },
    )
    .map((parts) => `"${parts.join('')}"`);
const bare = textOf(ANY).map((text) => text.replaceAll(/[^\wä€=:,%*?]/gu, '\\$&'));
const shellValue = fc.oneof(
  fc
    .array(fc.oneof(bare, reference, singleQuoted(ANY), doubleQuoted(ANY)), { maxLength: 3 })
    .map((parts) => parts.join('')),
  singleQuoted(`${ANY}\n`),
  doubleQuoted(`${ANY}\n`),
);
const fileOf = (value: fc.Arbitrary<string>) =>
  fc
    .array(fc.tuple(fc.constantFrom('', 'export '), value, fc.constantFrom('', " # it's old")), {
      minLength: 1,
      maxLength: 12,
    })
    .map((lines) => ({
      names: lines.map((_, index) => `V${index}`),
      text: `KNOWN=/srv/a\nEMPTY=\n${lines.map(([start, one, end], index) => `${start}V${index}=${one}${end}\n`).join('')}`,
    }));

test('an env file for a shell has the values that bash gives it', needs('bash'), () =>
  fc.assert(
    fc.property(fileOf(shellValue), async ({ names, text }) => {
      const print = `printf '%s\\0' ${names.map((name) => `"$${name}"`).join(' ')}`;
      const { stdout } = await execa('bash', ['--norc', '-c', `${text}${print}`], {
        extendEnv: false,
        env: { LC_ALL: 'C.UTF-8' },
      });
      const values = parseEnvFile(text, 'backup.env', { outer: {} });
      expect(names.map((name) => values[name])).toEqual(stdout.split('\0').slice(0, -1));
    }),
    runs(60),
  ),
);

test(
  "a project's env file has the values that `docker compose --env-file` gives it",
  needs('root'),
  async () => {
    const [program, ...words] = await findCompose();
    const unquoted = fc
      .array(fc.oneof(reference, fc.constant('$$'), textOf('ab1 #\\"{}:=%ä')), { maxLength: 3 })
      .map((parts) => `x${parts.join('')}`);
    await fc.assert(
      fc.property(
        fileOf(fc.oneof(unquoted, singleQuoted(ANY.replace('\\', '')), doubleQuoted(ANY))),
        async ({ names, text }) => {
          const file = join(home, 'stack.env');
          await writeFile(file, text);
          const labels = Object.fromEntries(names.map((name) => [name, `\${${name}}`]));
          const printed = await execa(
            program,
            [...words, '-p', 'a', '--env-file', file, '-f', '-', 'config', '--format', 'json'],
            {
              input: JSON.stringify({ services: { a: { image: 'a', labels } } }),
              reject: false,
            },
          );
          fc.pre(printed.exitCode === 0);
          const ofCompose = (
            JSON.parse(printed.stdout) as { services: { a: { labels: Record<string, string> } } }
          ).services.a.labels;
          const values = await readVariablesFile({ file, isOfProject: true, outer: {} });
          expect(names.map((name) => values[name])).toEqual(
            names.map((name) => ofCompose[name]?.replaceAll('$$', '$')),
          );
        },
      ),
      runs(8),
    );
  },
);

const fileNames = fc.uniqueArray(
  textOf(`${ANY}\n\r-.\u0308\u00a0\u2028語`, 1).filter((name) => !['.', '..'].includes(name)),
  { minLength: 1, maxLength: 25 },
);

test.for([
  ['zip', "python3 -c \"import shutil; shutil.make_archive('bk/night', 'zip', '.', 'data')\""],
  ['tar', 'tar -czf bk/night.tar.gz data'],
] as const)('any file name survives %s', needs('GNU tar', 'python3', '7-Zip'), ([, pack]) =>
  fc.assert(
    fc.property(fileNames, async (names) => {
      const cwd = await mkdtemp(join(home, 'case-'));
      for (const folder of ['data', 'bk', 'out']) await mkdir(join(cwd, folder));
      for (const name of names) await writeFile(join(cwd, 'data', name), name);
      await execa('sh', ['-c', pack], { cwd, env: { LC_ALL: 'C.UTF-8' } });
      const item = await pickItem(await openStore({ archives: 'bk' }, { base: cwd }), '/data', {
        now: new Date(),
      });
      expect([...item.entries].map(({ path }) => path).sort()).toEqual(names.toSorted());
      const [program = '', ...words] = unpackCommand(join(cwd, 'out'), await item.packed());
      await execa(program, words, { input: await item.open() });
      expect((await readdir(join(cwd, 'out'))).sort()).toEqual(names.toSorted());
      for (const name of names) expect(await readFile(join(cwd, 'out', name), 'utf8')).toBe(name);
    }),
    runs(4),
  ),
);

const iso = (at: Date): string => at.toISOString();
const STAMPS: readonly ((at: Date, night: number) => string)[] = [
  (at) => iso(at).slice(0, 10),
  (at) => iso(at),
  (at) => iso(at).replaceAll(/[:.]/g, '-'),
  (at) => iso(at).slice(0, 19).replaceAll(/\D/g, ''),
  (at) => iso(at).slice(0, 19).replace('T', '_').replaceAll(':', '-'),
  (at) => iso(at).slice(0, 10).split('-').reverse().join('.'),
  (at) => String(Math.floor(at.getTime() / 1000)),
  (at) => String(at.getTime()),
  (at) => at.toUTCString().slice(5, 16).replaceAll(' ', '-'),
  (at, night) => `${iso(at).slice(0, 10)}-${48_211 + night * 977}`,
  (at, night) => `${113 + night}_${iso(at).slice(0, 10)}`,
];

test("a pattern made from three nights' names matches the fourth, and no other job's", async () => {
  const nights = fc.tuple(
    // Two names with one day and other numbers may be those of two nodes, so no job runs across midnight.
    fc.tuple(fc.nat(2200), fc.nat(22)).map(([day, hour]) => Date.UTC(2024, 0, 1 + day, hour)),
    fc.array(fc.integer({ min: 0, max: 3_600_000 }), { minLength: 4, maxLength: 4 }),
  );
  const name = fc.tuple(
    fc.constantFrom('shop-', 'shop_db_', 'webserver-backup-', 'shop.'),
    fc.constantFrom(...STAMPS),
    fc.constantFrom('.sql.gz', '.zip', '.tar.zst.age', '-full.dump'),
  );
  await fc.assert(
    fc.property(nights, name, ([first, delays], [start, stamp, end]) => {
      const names = delays.map(
        (delay, night) => `${start}${stamp(new Date(first + night * 86_400_000 + delay), night)}${end}`,
      );
      const [pattern = '', ...others] = new Set(readPaths(names.slice(0, 3)).map(({ series }) => series));
      expect(others).toEqual([]);
      expect(matches(pattern, names[3] ?? '')).toBe(true);
      expect(matches(pattern, `wiki-${names[3]?.slice(start.length)}`)).toBe(false);
    }),
    runs(500),
  );
});

test('redaction never shows a known secret', async () => {
  const words = fc.array(fc.constantFrom('error', 'database', 'password', 'failed', 'restore', 'postgres'), {
    minLength: 2,
    maxLength: 4,
  });
  const secret = fc.oneof(
    fc.tuple(words, fc.constantFrom(' ', '-', '_', '')).map(([all, gap]) => all.join(gap)),
    fc
      .string({ unit: fc.constantFrom(...Array.from('abcXYZ019$\\"\'#@:/=-')), minLength: 9, maxLength: 24 })
      .map((text) => `k${text}`),
  );
  const around = fc.constantFrom<(text: string) => string>(
    (text) => harmless(`FATAL: password authentication failed for ${text}`),
    (text) => harmless(`could not connect to postgres://shop:${text}@db/shop`),
    (text) => harmless(`invalid value "${text}": permission denied`),
    (text) => shownScript(`PGPASSWORD=${quoteForShell(text)} psql -h db`),
    (text) => shownScript(`echo ${quoteForShell(text)} | restic restore latest`),
    (text) => shownScript(`unzip -P ${quoteForShell(text)} /srv/backup.zip # ${text}`),
  );
  await fc.assert(
    fc.property(secret, around, (value, show) => {
      forgetKnown();
      knowSecrets([value]);
      expect(show(value)).not.toContain(value);
    }),
    runs(300),
  );
  forgetKnown();
});
