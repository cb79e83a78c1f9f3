// The TypeScript twin of the example's backup job drill, run by vitest with fetch, pg and a real browser.
import { cp, readFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { startBrowser } from '../support/browser.ts';
import { findChromium, needs } from '../support/needs.ts';
import { ROOT } from '../support/program.ts';
import { VitestProject } from '../support/vitest-project.ts';

// A function, because on a fresh machine `needs` installs Chromium after this module's constants are set.
const twin = (): string => `import { launch } from 'puppeteer-core';
import { attach, backupDrill, check } from 'swarm-drill';
import { expect } from 'vitest';
export default backupDrill({
  stack: { shop: '../example/stack.yml' },
  async seed(app) {
    await (await app.postgres('db')).query('CREATE TABLE orders AS SELECT generate_series(1, 100) AS id');
    await app.run('web', 'echo tulips >/uploads/invoice.txt');
  },
  backup: { in: 'backup', command: 'sh /backup.sh' },
  from: { directory: '/mnt/backups' },
  restore: { db: { postgres: '/shop-*.sql' }, uploads: { files: '/uploads-*.tar.gz' } },
  verify: (app) => [
    check('the shop works', async () => {
      const [url, db] = [await app.url('web'), await app.postgres('db')];
      expect((await db.query('SELECT id FROM orders')).rows).toHaveLength(100);
      expect(await (await fetch(url + '/invoice.txt')).text()).toContain('tulips');
      const browser = await launch({ executablePath: '${findChromium()}', args: ['--no-sandbox'] });
      const page = await browser.newPage();
      await page.goto(url);
      await attach('home page', await page.screenshot());
      await browser.close();
    }),
  ],
});`;

test('a twin of 25 lines recovers, and its report shows the screenshot', needs('Chromium'), async () => {
  expect(twin().split('\n').length).toBeLessThanOrEqual(25);
  await using project = await VitestProject.create({ 'drills/twin.drill.ts': twin() });
  const { home } = project;
  await cp(join(ROOT, 'src/operations/init/example/templates/example'), join(home, 'example'), {
    recursive: true,
  });
  await symlink(join(ROOT, 'node_modules/puppeteer-core'), join(home, 'node_modules/puppeteer-core'));

  const { exitCode, printed, tests } = await project.run();
  expect(exitCode, printed).toBe(0);
  expect(tests['the shop works']).toBe('passed');
  const [, path = ''] = /report: (.*report\.html)/.exec(printed) ?? [];
  const report = JSON.parse(await readFile(path.replace(/html$/, 'json'), 'utf8')) as Report;
  expect(report.verdict, report.reason).toBe('recovered');

  const browser = await startBrowser();
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  await page.goto(pathToFileURL(path).href);
  expect(await page.evaluate('document.querySelector(".screenshots img").naturalWidth')).toBe(800);
});
