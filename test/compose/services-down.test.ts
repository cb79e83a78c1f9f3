// Services that are broken in the same way with and without their data, as they are without a key that is in no backup.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, expect, test } from 'vitest';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { Shop } from '../own-backup/support/shop.ts';
import { MAIN } from '../support/program.ts';
import { files, NOTE } from './support/application.ts';
import { PYTHON, writeProject } from './support/projects.ts';

const shop = await Shop.open();
afterAll(() => shop[Symbol.asyncDispose]());

const running = (script: string) => ({ image: PYTHON, init: true, command: ['python', '-c', script] });
const idle = running('import time; time.sleep(9999)');

const EXITS_AFTER_A_REQUEST = `
import http.server, sys
http.server.HTTPServer(("", 3000), http.server.SimpleHTTPRequestHandler).handle_request()
sys.exit("Error: the key is wrong")`;

const SOUND = {
  files,
  migration: running('pass'),
  // The engine's first result would come after an hour.
  healthy: { ...idle, healthcheck: { test: 'true', interval: '1h' } },
};
const BROKEN = {
  keyless: running('import sys; sys.exit("Error: no such key")'),
  sick: { ...idle, healthcheck: { test: 'echo "Error: no such key"; false', interval: '1s', retries: 1 } },
  quitter: { ...running('print("nothing to serve")'), ports: ['3001:3001'] },
  fragile: { ...running(EXITS_AFTER_A_REQUEST), restart: 'always' },
};

test('each is inconclusive until it is accepted, and the sound ones need nothing', async () => {
  const drill = await writeProject(shop, 'down', {
    files: { 'compose.yml': { services: { ...SOUND, ...BROKEN }, volumes: { media: null } } },
    backup: { 'media/note.txt': 'a note' },
    drill: { restore: { media: { files: '/media' } }, expect: [NOTE], rto: '45s' },
  });
  const program = (...words: string[]) =>
    execa(process.execPath, [MAIN, ...words], { cwd: shop.path, reject: false, all: true });

  const first = await program('run', drill);
  expect(first.exitCode, first.all).toBe(2);
  const text = await readFile(join(shop.path, 'reports/latest/down/report.json'), 'utf8');
  const check = (JSON.parse(text) as Report).checks.find(({ kind }) => kind === 'services-run');
  expect(
    check?.reasons?.map(({ code, subject, is }) => `${is} ${subject} ${code}`).sort(),
    first.all,
  ).toEqual([
    'doubt fragile service-not-running',
    'doubt keyless service-not-running',
    'doubt quitter port-not-listening',
    'doubt sick service-unhealthy',
  ]);

  for (const thing of ['fragile', 'keyless', 'quitter:3001', 'sick:health']) {
    expect(first.all).toContain(`accept down ${thing} `);
    expect(await program('accept', drill, thing, '--because', 'the key is in the safe')).toMatchObject({
      exitCode: 0,
    });
  }
  const second = await program('run', drill);
  expect(second.exitCode, second.all).toBe(0);
});
