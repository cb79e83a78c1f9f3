// Installs and fills MediaWiki with its maintenance scripts: a page with pictures for each day, and a main page that shows the newest.
import { appendFile, copyFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { type Day, plainTime, Production } from '../support/production.ts';
import { MARIADB_IMAGE, MEDIAWIKI_IMAGE } from './image.ts';

const SIGN_IN = ['--host=db', '--user=wiki', '--password=db-secret'];

const production = await Production.open();
const db = await production.container('db', MARIADB_IMAGE, {
  env: {
    MARIADB_DATABASE: 'wiki',
    MARIADB_USER: 'wiki',
    MARIADB_PASSWORD: 'db-secret',
    MARIADB_RANDOM_ROOT_PASSWORD: 'yes',
  },
});
const wiki = await production.container('wiki', MEDIAWIKI_IMAGE, {
  mounts: { '/var/www/html/images': production.files, '/uploads': production.uploads },
  env: { NO_FAKE_STAT: '1' },
});

await db.start(() => db.run(['mariadb', ...SIGN_IN, '--execute=DO 1']));
await install();
await production.live({ work, dump });
process.exit();

function maintain(time: Date, args: readonly string[], input = ''): Promise<string> {
  const command = ['faketime', plainTime(time), 'php', 'maintenance/run.php', ...args];
  return wiki.run(command, { user: 'www-data', input });
}

async function install(): Promise<void> {
  // As a new volume gets it from the image.
  await wiki.run(['chown', 'www-data:www-data', 'images']);
  const database = ['--dbserver=db', '--dbname=wiki', '--dbuser=wiki', '--dbpass=db-secret'];
  const site = ['--server=https://wiki.example.org', '--scriptpath=', '--confpath=/tmp'];
  const owner = ['--pass=the-secret-of-the-owner', 'Handbook', 'Owner'];
  await maintain(production.timeOf(0), ['install', ...database, ...site, ...owner]);
  const settings = join(wiki.root, 'tmp/LocalSettings.php');
  await appendFile(settings, "$wgEnableUploads = true;\n$wgFileExtensions[] = 'pdf';\n");
  await copyFile(settings, join(wiki.root, 'var/www/html/LocalSettings.php'));
  await copyFile(settings, join(production.out, 'LocalSettings.php'));
}

async function work({ number, time, uploads }: Day): Promise<void> {
  await maintain(time, ['importImages', '--user=Owner', `/uploads/${number}`]);
  const pictures = uploads.map((upload) => `[[File:${basename(upload)}|thumb]]`);
  await maintain(time, ['edit', '--user=Owner', `Day ${number}`], pictures.join('\n'));
  // Once a week is enough, and takes less time.
  if (number % 7 === 5) {
    const links = Array.from({ length: number + 1 }, (_, day) => `* [[Day ${number - day}]]`);
    await maintain(time, ['edit', '--user=Owner', 'Main Page'], [...pictures, ...links].join('\n'));
    await maintain(time, ['runJobs']);
  }
}

/** With the time of that night in its last line. */
async function dump(time: Date): Promise<string> {
  const options = ['--single-transaction', '--default-character-set=binary'];
  const text = await db.run(['mariadb-dump', ...SIGN_IN, ...options, 'wiki']);
  return text.replace(/(?<=^-- Dump completed on ).*/m, plainTime(time));
}
