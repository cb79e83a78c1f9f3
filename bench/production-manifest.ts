// `swarm-drill manifest` without hashes, in turns with `find` (names, sizes and times) followed by `count(*)`. `FILES=n` sets the size; there
// are ten rows for each file.
import { PSQL, rentWithPostgres, until, UPLOADS } from '../test/manifest/support/production.ts';
import { Hoster } from '../test/restore/support/machines.ts';
import { DB } from '../test/restore/support/small-project.ts';
import { against } from './measure.ts';

const FILES = Number(process.env['FILES'] ?? 1_000_000);
const ROWS = 10 * FILES;
const TARGET = { ratio: 1.6, megabytes: 300 };

/** Sparse files of all sizes: one in 512 could be a SQLite database. */
const FILL = `const fs = require('node:fs');
for (let n = 0; n < ${FILES}; n++) {
  const directory = '${UPLOADS}/' + Math.floor(n / 1000);
  if (n % 1000 === 0) fs.mkdirSync(directory);
  const file = fs.openSync(directory + '/' + crypto.randomUUID() + '.jpg', 'w');
  fs.ftruncateSync(file, 1000 + (n * 7919) % 500000);
  fs.closeSync(file);
}`;

const PRINT_PEAK = `process.on('exit', () => console.log(process.resourceUsage().maxRSS + ' KiB'));`;
const RECORD = `NODE_OPTIONS='--require /mnt/peak.cjs' swarm-drill manifest --no-hashes --strict --output /srv/manifest.json.gz`;
const BY_HAND = String.raw`find ${UPLOADS} -printf '%P %s %T@\n' >/srv/listing; ${PSQL} -c 'select count(*) from orders'`;

export async function productionManifest(): Promise<void> {
  await using hoster = await Hoster.open();
  const machine = await rentWithPostgres(hoster);
  const db = { ...DB, volumes: ['db:/var/lib/postgresql/data', 'uploads:/uploads'] };
  await hoster.write({
    'shop.yml': { name: 'shop', services: { db }, volumes: { db: {}, uploads: {} } },
    'fill.cjs': FILL,
    'peak.cjs': PRINT_PEAK,
  });
  await machine.root.ok('docker compose --file /mnt/shop.yml up --detach');
  await until(machine, `${PSQL} -c 'select 1'`);
  const orders = `create table orders as select id, 'order ' || id note from (select generate_series(1, ${ROWS}) id) ids`;
  await Promise.all([
    machine.root.ok('/mnt/node /mnt/fill.cjs'),
    machine.root.ok(`${PSQL} -c "${orders}" -c 'vacuum analyze' -c checkpoint`),
  ]);
  await machine.root.ok(`sync --file-system /srv; ${BY_HAND}`);

  for (const [who, shell] of Object.entries({ 'as root': machine.root, 'as a user': machine.ann })) {
    let megabytes = 0;
    const record = async (): Promise<void> => {
      const said = await shell.ok(RECORD);
      megabytes = Math.max(megabytes, (Number(/(\d+) KiB/.exec(said)?.[1]) * 1024) / 1e6);
      if (said.includes('estimated')) throw new Error(`expected exact counts, got: ${said}`);
    };
    const { ours, ratio } = await against(who, record, () => machine.root.ok(BY_HAND));
    const [size] = (
      await machine.root.ok(
        `du --si /srv/manifest.json.gz; for number in '"files":${FILES}' '"rows":${ROWS}'; do zgrep -cwF $number /srv/manifest.json.gz; done`,
      )
    ).split('\t');
    console.log(
      `${FILES} files and ${ROWS} rows ${who}: ${ours.toFixed(1)} s, ${ratio.toFixed(2)} times find and count(*) (target ${TARGET.ratio}), ` +
        `${megabytes.toFixed(0)} MB of memory (target ${TARGET.megabytes}), a manifest of ${size ?? ''}B`,
    );
  }
}
