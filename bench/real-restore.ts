// `swarm-drill restore` on a new machine, in turns with a script of `restic restore` and `psql`. `GIB=n` is the size: three quarters are files,
// and one is a dump. `AGAINST=<commit>` compares with the restore of that commit instead.
import { existsSync } from 'node:fs';
import { runProgram } from '../src/support/program/command.ts';
import { monotonic } from '../src/support/clock.ts';
import { dumpEnd, dumpHead } from '../test/own-backup/support/dump.ts';
import { Hoster, type NewMachine, type Shell } from '../test/restore/support/machines.ts';
import {
  backUp,
  COMPOSE,
  DRILL,
  RESTORE,
  SERVICES,
  startOver,
  STORE_PASSWORD,
  UPLOADS,
  writeShop,
} from '../test/restore/support/shop.ts';
import { median, turns } from './measure.ts';
import { withCommit } from './other-commit.ts';
import { watchMemory } from './peak-memory.ts';

const MIB = Number(process.env['GIB'] ?? 2) * 1024;
/** Of 200 bytes each. */
const ROWS = Math.round(((MIB / 4) * 2 ** 20) / 200);

const PROGRAM = '/mnt/program/lib/cli/main.ts';

const WRITE = `head -c ${Math.round(MIB * 0.75)}M /dev/urandom | split -b 500k -a 5 - production/uploads/
{
  printf '%s' "$HEAD"
  echo 'CREATE TABLE public.orders (id integer NOT NULL, note text);'
  echo '-- Data for Name: orders; Type: TABLE DATA; Schema: public; Owner: shop'
  echo 'COPY public.orders (id, note) FROM stdin;'
  head -c ${ROWS * 144} /dev/urandom | base64 -w 192 | nl -w 1
  printf '%s\\n' '\\.' 'ALTER TABLE ONLY public.orders ADD PRIMARY KEY (id);' "$END"
} >production/shop.sql
rm -r restic; restic --repo restic init`;

const BY_HAND = `export RESTIC_REPOSITORY=/mnt/restic RESTIC_PASSWORD=${STORE_PASSWORD}
${COMPOSE} create
restic restore latest:/srv/uploads --target ${UPLOADS}
${COMPOSE} up --detach db
until docker exec shop-db-1 pg_isready -q -h 127.0.0.1; do sleep 0.1; done
restic dump latest /srv/shop.sql | docker exec -i shop-db-1 psql -q -U shop -v ON_ERROR_STOP=1
${COMPOSE} up --detach
until curl -sf -o /dev/null localhost:8080/1.bin; do sleep 0.1; done`;

export async function realRestore(): Promise<void> {
  await using hoster = await Hoster.open();
  const [machine] = await Promise.all([hoster.rent('new', 10), writeLargeShop(hoster)]);
  await machine.root.ok('docker load --input /mnt/tools.tar; docker load --input /mnt/shop.tar');
  const { AGAINST } = process.env;
  if (AGAINST !== undefined) return await withCommit(AGAINST, (other) => compareWith(other, hoster, machine));
  const ratios = { root: [] as number[], ann: [] as number[] };
  for (let turn = 1; turn <= turns; turn++) {
    const byHand = await time(machine, machine.root, BY_HAND);
    const root = await time(machine, machine.root, `${RESTORE} --yes`);
    const ann = await time(machine, machine.ann, `${RESTORE} --yes`);
    ratios.root.push(root / byHand);
    ratios.ann.push(ann / byHand);
    console.log(
      `turn ${turn}: the script ${byHand.toFixed(1)} s, as root ${root.toFixed(1)} s, as a user ${ann.toFixed(1)} s`,
    );
  }
  // Not during the turns: watching takes processor time, of which the script leaves more.
  using memory = watchMemory(PROGRAM);
  for (const shell of [machine.root, machine.ann]) await time(machine, shell, `${RESTORE} --yes`);
  console.log(
    `${MIB} MiB, with plan and checks: ${median(ratios.root).toFixed(2)} times the script as root, ${median(ratios.ann).toFixed(2)} as a user; ${memory.peak.toFixed(0)} MiB of memory`,
  );
}

/** @param other the work tree of the other commit */
async function compareWith(other: string, hoster: Hoster, machine: NewMachine): Promise<void> {
  await runProgram('node', ['src/cli/start.mjs', '--version'], { cwd: other });
  // Up to 0.5.0, a clone compiled its sources.
  const main = existsSync(`${other}/dist`) ? 'dist/cli/main.js' : 'src/cli/main.ts';
  for (const name of ['package.json', main.replace(/\/.*/, ''), 'node_modules'])
    await hoster.link(`${other}/${name}`, `other/${name}`);
  const restoreWith = (program: string): Promise<number> =>
    time(
      machine,
      machine.root,
      `cd /srv/shop; /mnt/node ${program === 'other' ? `/mnt/other/${main}` : PROGRAM} restore shop --yes`,
    );
  const ratios: number[] = [];
  for (let turn = 1; turn <= turns; turn++) {
    const seconds = { program: 0, other: 0 };
    for (const one of turn % 2 ? (['program', 'other'] as const) : (['other', 'program'] as const))
      seconds[one] = await restoreWith(one);
    ratios.push(seconds.program / seconds.other);
    console.log(`turn ${turn}: ${seconds.program.toFixed(1)} s against ${seconds.other.toFixed(1)} s`);
  }
  using memory = watchMemory(PROGRAM);
  await restoreWith('program');
  console.log(
    `${MIB} MiB, as root: ${median(ratios).toFixed(2)} times the other commit; ${memory.peak.toFixed(0)} MiB of memory`,
  );
}

async function writeLargeShop(hoster: Hoster): Promise<void> {
  await writeShop(hoster);
  const web = { ...SERVICES.web, depends_on: ['db'], ports: ['8080:8080'], volumes: SERVICES.backup.volumes };
  const { db, uploads, '/mnt/seen': ofTest } = DRILL.restore;
  await hoster.write({
    'shop/compose.yml': { services: { db: SERVICES.db, web }, volumes: { db: {}, uploads: {} } },
    'shop/drills/shop.drill.yml': {
      ...DRILL,
      'leave-out': undefined,
      restore: { db, uploads, '/mnt/seen': ofTest },
      expect: [{ sql: 'select max(id) from orders', equals: ROWS }, { http: ':8080/1.bin' }],
    },
  });
  await runProgram('bash', ['-ec', WRITE], {
    cwd: hoster.shared,
    env: { HEAD: dumpHead, END: dumpEnd, RESTIC_PASSWORD: STORE_PASSWORD },
  });
  await backUp(hoster);
}

/** Returns the seconds that the script takes on the emptied machine. */
async function time(machine: NewMachine, shell: Shell, script: string): Promise<number> {
  await startOver(machine);
  await machine.root.ok('sync');
  const began = monotonic();
  await shell.ok(script);
  return monotonic() - began;
}
