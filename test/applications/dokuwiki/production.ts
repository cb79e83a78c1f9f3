// Fills DokuWiki through its API: a page with pictures for each day, and a start page that leads to them.
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { ask, type Day, DAYS, plainTime, Production } from '../support/production.ts';
import { DOKUWIKI_IMAGE } from './image.ts';

const SERVER = 'http://127.0.0.1:8080';
const PASSWORD = 'owner-secret';

const production = await Production.open();
const wiki = await production.container('wiki', DOKUWIKI_IMAGE, { mounts: { '/storage': production.files } });
await install();
await production.live({ work });
process.exit();

/** Writes what the installer would, which Debian leaves out: everybody reads, and the owner writes. */
async function install(): Promise<void> {
  const hash = await wiki.run(['php', '-r', `echo password_hash('${PASSWORD}', PASSWORD_BCRYPT);`]);
  const settings = { title: 'Handbook', useacl: 1, superuser: '@admin', remote: 1, remoteuser: '@admin' };
  const lines = Object.entries(settings).map(([name, value]) => `$conf['${name}'] = '${value}';\n`);
  const conf = join(production.files, 'conf');
  await mkdir(conf);
  await writeFile(join(conf, 'local.php'), `<?php\n${lines.join('')}`);
  await writeFile(join(conf, 'acl.auth.php'), '*\t@ALL\t1\n');
  await writeFile(join(conf, 'users.auth.php'), `owner:${hash}:Owner:owner@example.org:admin,user\n`);
}

/** The clock stands still, because a page's revision has to be the time that its file gets afterwards. */
async function work({ number, time, uploads }: Day): Promise<void> {
  const clock = { LD_PRELOAD: '/usr/$LIB/faketime/libfaketime.so.1', FAKETIME: plainTime(time) };
  const server = await wiki.start(() => ask(`${SERVER}/VERSION`), clock);
  const media = (upload: string): string => `journal:${basename(upload)}`;
  for (const upload of uploads) {
    const base64 = await readFile(join(production.uploads, upload), 'base64');
    await call('core.saveMedia', { media: media(upload), base64 });
  }
  const pictures = uploads.map((upload) => `{{:${media(upload)}?300}}`);
  await savePage(`journal:day-${number}`, [`====== Day ${number} ======`, ...pictures]);
  if (number === 0) {
    const links = Array.from({ length: DAYS }, (_, day) => `  * [[journal:day-${day}]]`);
    await savePage('start', ['====== Handbook ======', ...pictures, ...links]);
  }
  await server.stop();
}

/** Also looks at the page, which fills the cache. */
async function savePage(page: string, lines: readonly string[]): Promise<void> {
  await call('core.savePage', { page, text: lines.join('\n') });
  await (await ask(`${SERVER}/doku.php?id=${page}`)).text();
}

async function call(method: string, parameters: object): Promise<void> {
  const headers = { authorization: `Basic ${btoa(`owner:${PASSWORD}`)}`, 'content-type': 'application/json' };
  const body = JSON.stringify(parameters);
  await (await ask(`${SERVER}/lib/exe/jsonrpc.php/${method}`, { method: 'POST', headers, body })).text();
}
