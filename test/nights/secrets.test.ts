// A word of its own is in every secret, key, answer, argument, row, file name, log line and error of a green, a red and a killed drill. Afterwards
// each is in the user's own files only, except for the name of a top-level directory, and meanwhile none was in the arguments of a process.
import { randomInt } from 'node:crypto';
import { mkdir, mkdtemp, readdir, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { createKeyPair } from '../../src/records/evidence/format/keys.ts';
import { embeddedObstacle } from '../../src/lab/embedded.ts';
import { toolsRecipe } from '../../src/lab/image/images.ts';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { cacheDirectory } from '../../src/support/cache-directory.mjs';
import { isSwitchedOn } from '../../src/support/switched-on.ts';
import { dumpEnd, dumpOfShop } from '../own-backup/support/dump.ts';
import { COMPOSE, Shop } from '../own-backup/support/shop.ts';
import { DrillRun } from '../support/drill-run.ts';
import { expectFinding } from '../support/expected-finding.ts';
import { findingOf, reasonsOf } from '../support/findings.ts';
import { createKey, type GpgKey } from '../support/gpg-key.ts';
import { HttpServer } from '../support/http-server.ts';
import { swarmDrillWith } from '../support/program.ts';
import { SecretListener } from '../support/secret-listener.ts';
import { initRestic } from '../support/restic.ts';
import { needs } from '../support/needs.ts';

const PLACES = [
  ...['password of the store', 'token of fetch', 'password of the database', 'variable', 'external secret'],
  ...['argument of with', 'text in SQL', 'token in an address', 'argument of a command', 'expected text'],
  ...['row', 'row in an error', 'file name', 'content of a file', 'log line', 'error of a tool'],
  ...[
    'answer',
    'argument in a runbook',
    'comment in a runbook',
    'file that is brought along',
    'address of the webhook',
    'top-level directory',
  ],
] as const;
/** Small letters only, as an ordinary word has: nothing shows that it is a secret. */
const word = Object.fromEntries(
  PLACES.map((place) => [
    place,
    Array.from({ length: 12 }, () => 'bcdfghklmnprstvz'[randomInt(16)]).join(''),
  ]),
) as Record<(typeof PLACES)[number], string>;

const wordsIn = (text: string): string[] => PLACES.filter((place) => text.includes(word[place]));

const IMAGE = 'registry.example.com/shop/web:1';
const web = {
  image: IMAGE,
  command: ['python3', '-m', 'http.server', '8080', '--directory', '/uploads'],
  environment: { API_TOKEN: '${TOKEN}' },
  secrets: ['api_key'],
  volumes: ['uploads:/uploads'],
  ports: ['8080:8080'],
};
const STACK = {
  services: { db: COMPOSE.services.db, web },
  volumes: COMPOSE.volumes,
  secrets: { ...COMPOSE.secrets, api_key: { external: true } },
};
/** It ends with a customer and a file of secrets in its last line. */
const mailer = {
  image: IMAGE,
  command: ['sh', '-c', 'echo "cannot send to $$(cat /list/line): connection refused"; exit 1'],
  volumes: ['list:/list'],
};

const RUNBOOK = `#!/bin/bash
# The old one was ${word['comment in a runbook']}
read -rp 'Password? ' typed
echo "$typed"; cat /root/token; ls -R /srv/backup
printf '%s' ${word['argument in a runbook']} | docker secret create api_key -
docker volume create mail_list && cp -r /srv/backup/. /var/lib/docker/volumes/mail_list/_data/
docker stack deploy --detach=true -c /opt/mail.yml mail
tar -xf /srv/backup/line
cat /srv/backup/line | python3 -c 'import sys; sys.exit("Error: invalid row " + sys.stdin.read())'
echo done
`;

describe(
  'a green, a red and a killed drill',
  needs({ 'the embedded lab': embeddedObstacle() === undefined }, 'gpg', 'restic'),
  () => {
    const undo = new AsyncDisposableStack();
    let home: string;
    let shop: Shop;
    let key: GpgKey;
    let reports: Readonly<Record<'green' | 'red' | 'killed', Report>>;
    /** Everything that others may read, by where it is. */
    const seen = new Map<string, string>();

    async function writeBackup(): Promise<void> {
      const customers = `CREATE TABLE public.customers (name text);\nCOPY public.customers (name) FROM stdin;\n${word.row}\n\\.\n`;
      await shop.write(
        'srv/dumps/shop.sql.gpg',
        await key.encrypt(dumpOfShop().replace(dumpEnd, customers + dumpEnd)),
      );
      await shop.write(`srv/uploads/2026/${word['file name']}.txt`, word['content of a file']);
      await shop.write(`srv/uploads/${word['top-level directory']}/letter.txt`, 'a letter');
      await shop.write('srv/list.csv', `${word['row in an error']}\n`);
      await shop.write('by-hand/line', `${word['log line']} ${word['row in an error']}`);
      await shop.write(`by-hand/${word['file name']}.txt`, word['content of a file']);
      await shop.write('ops/backup.env', `RESTIC_PASSWORD=${word['password of the store']}\n`);
      const env = {
        RESTIC_PASSWORD: word['password of the store'],
        RESTIC_REPOSITORY: join(shop.path, 'backup'),
      };
      await initRestic(env.RESTIC_REPOSITORY, env.RESTIC_PASSWORD);
      await execa('restic', ['--no-cache', 'backup', shop.data], { env });
    }

    /** Each command lasts long enough to be seen among the processes. @param load what loads the list */
    const writeDrill = (name: string, load: string): Promise<string> =>
      shop.writeDrill(name, {
        env: { TOKEN: word.variable },
        secrets: { api_key: { command: `sleep 0.5; echo ${word['external secret']}` } },
        from: {
          restic: '../backup',
          env: '../ops/backup.env',
          key: key.file,
          'passphrase-file': key.passphraseFile,
          fetch: `TOKEN=${word['token of fetch']} sleep 0.5; true`,
        },
        restore: {
          db: { postgres: `${shop.data}/dumps/shop.sql.gpg` },
          uploads: { files: `${shop.data}/uploads` },
          web: {
            load: `${shop.data}/list.csv`,
            with: `PASSWORD=${word['argument of with']} sleep 0.6; ${load}`,
          },
        },
        expect: [
          {
            sql: `select count(*) from customers, pg_sleep(0.7) where name in ('${word.row}', '${word['text in SQL']}')`,
            equals: 1,
          },
          { http: `:8080/2026/?token=${word['token in an address']}`, contains: word['file name'] },
          {
            command: `KEY=${word['argument of a command']} sleep 0.8; cat /tmp/all; echo ${word['expected text']}`,
            in: 'web',
            contains: word['row in an error'],
          },
        ],
      });

    async function writeRunbookDrill(): Promise<string> {
      await shop.write('ops/restore.sh', RUNBOOK);
      await shop.write('ops/token', word['file that is brought along']);
      await shop.write('deploy/mail.yml', stringify({ services: { mailer }, volumes: { list: {} } }));
      return shop.writeDrill('red', {
        stack: { mail: '../deploy/mail.yml' },
        from: { directory: '../by-hand' },
        restore: { '/srv/backup': { files: '/' } },
        runbook: {
          run: '../ops/restore.sh',
          place: { '/opt/mail.yml': '../deploy/mail.yml', '/root/token': '../ops/token' },
          answers: [word.answer],
        },
        expect: [{ files: 'list/*.txt' }],
      });
    }

    /** Adds each file below the folder, with what a signed envelope in it has in Base64. */
    async function look(folder: string): Promise<void> {
      for (const entry of await readdir(folder, { recursive: true, withFileTypes: true })) {
        const path = join(entry.parentPath, entry.name);
        const text = entry.isFile() ? await readFile(path, 'utf8') : '';
        const payload = Buffer.from(/"payload": ?"([^"]*)"/.exec(text)?.[1] ?? '', 'base64');
        seen.set(path, [path, text, payload].join('\n'));
      }
    }

    beforeAll(async () => {
      home = await realpath(await mkdtemp(join(tmpdir(), 'swarm-drill-words-')));
      undo.defer(() => rm(home, { recursive: true, force: true }));
      await mkdir(join(home, 'tmp'));
      key = await createKey(home);
      shop = undo.use(await Shop.open());
      await writeBackup();
      await shop.write('deploy/db_password', word['password of the database']);
      await shop.write('deploy/shop.yml', stringify(STACK));
      await shop.writeImages({ names: [IMAGE], base: toolsRecipe });
      const green = await writeDrill('green', 'cat >/tmp/all');
      const refuses = `echo "$(cat) ${word['error of a tool']}: connection refused" >&2; exit 1`;
      const [red, killed] = [await writeRunbookDrill(), await writeDrill('killed', refuses)];
      const hook = undo.use(await HttpServer.start());
      await shop.write('notify.yml', stringify({ notify: [{ kind: 'webhook', 'url-env': 'HOOK' }] }));
      await writeFile(join(home, 'night.pem'), createKeyPair().privatePem, { mode: 0o600 });
      await writeFile(join(home, 'marker'), '');

      const env = { TMPDIR: join(home, 'tmp'), HOOK: `${hook.url}/${word['address of the webhook']}` };
      const options = ['--signing-key', join(home, 'night.pem'), '--notify', join(shop.path, 'notify.yml')];
      await using listener = SecretListener.open();
      await using run = await DrillRun.start(
        env,
        red,
        green,
        killed,
        ...options,
        '--jobs',
        '3',
        '--metrics',
        join(home, 'tmp/drills.prom'),
      );
      await run.journalWith('killed', 'connection refused');
      process.kill(await run.pidOf('killed'), 'SIGKILL');
      const { stdout, stderr } = await run.program;
      reports = {
        green: await run.report('green'),
        red: await run.report('red'),
        killed: await run.report('killed'),
      };
      const status = await swarmDrillWith(env, 'status', '--reports', run.reports);
      seen.set('the terminal', [stdout, stderr, status.stdout, status.stderr].join('\n'));
      seen.set('messages', hook.received.map(({ body }) => body).join('\n'));
      seen.set('arguments', listener.arguments);
      await look(run.reports);
      await look(env.TMPDIR);
      seen.set(
        'the proof',
        await readFile(join(shop.path, 'drills/green.proof.json'), 'utf8').catch(() => ''),
      );
    }, 900_000);
    afterAll(() => undo.disposeAsync());

    test('end so, and say which line has failed and why', () => {
      expect(reports.green.verdict, reports.green.reason).toBe('recovered');
      expect(reports.killed.reason).toContain('SIGKILL');
      expect(reports.red.verdict, reports.red.reason).toBe('not-recovered');
      for (const params of [
        {
          line: 8,
          command: 'tar -xf /srv/backup/line',
          exitCode: 2,
          error: expect.stringContaining('tar archive'),
        },
        {
          line: 9,
          command: 'cat /srv/backup/line | python3 -c …',
          exitCode: 1,
          error: expect.stringContaining('invalid row …'),
        },
      ])
        expectFinding(reasonsOf(reports.red), { code: 'runbook-command-failed', params });
      const said = reports.red.checks
        .flatMap(({ detail, differences }) => [detail, ...differences])
        .join('\n');
      expect(said).toContain('the log of service "mailer" says "cannot send to …: connection refused"');
    });

    test('show no word in reports, evidence, ledger, metrics, messages, the terminal, or arguments', () => {
      const shown = [...seen].flatMap(([where, text]) =>
        wordsIn(text).map((place) => `${place} in ${where}`),
      );
      expect(shown).toEqual([]);
    });

    test('were really looked at', () => {
      expect(seen.get('arguments')).toMatch(/sleep 0\.5[^]*sleep 0\.6[^]*sleep 0\.8/);
      // Only its start: a message may shorten the reason.
      const failure = findingOf(reports.red, 'runbook-command-failed').text.slice(0, 20);
      expect(seen.get('messages')).toContain(failure);
      expect(seen.get('the proof')).toContain('shop_db');
      expect([...seen].find(([path]) => path.endsWith('evidence.sigstore.json'))?.[1]).toContain(failure);
      expect([...seen.keys()].join('\n')).toMatch(/killed\/journal\.jsonl[^]*drills\.prom/);
    });

    test("leave the words and the key in the user's own files only", async () => {
      const places = [cacheDirectory(), '/dev/shm', `/run/user/${process.getuid?.()}`, shop.path];
      await writeFile(join(home, 'words'), [...Object.values(word), key.owner].join('\n'));
      const hasWord = ['-type', 'f', '-exec', 'grep', '-lsF', '-f', join(home, 'words'), '{}', '+'];
      // Labs of other tests come and go while it looks.
      const search = (...args: string[]) => execa('find', [...args, ...hasWord], { reject: false });
      // The one exception: a terminal has to name a directory after it has vanished from the backup.
      const names = join(cacheDirectory(), 'directory-names.json');
      const others = await search(...places, '-newer', join(home, 'marker'), '!', '-path', names);
      expect(others.stdout).toBe('');
      expect(wordsIn(await readFile(names, 'utf8').catch(() => ''))).toEqual(
        isSwitchedOn('CI') ? [] : ['top-level directory'],
      );
      // The control.
      expect((await search(shop.path)).stdout).toContain('ops/backup.env');
    });
  },
);
