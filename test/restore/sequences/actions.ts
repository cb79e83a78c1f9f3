// What an owner may do with a machine, and what has to hold after each action.
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { commandsAfter, type NewMachine } from '../support/machines.ts';
import { sql } from '../support/shop.ts';
import {
  builtWebWith,
  DB,
  drillWith,
  DUMP,
  FILES,
  layOut,
  REBUILD,
  VOLUMES,
  WEB_SOURCE,
} from '../support/small-project.ts';
import { findInContainers, writeInContainer } from './container-files.ts';

const LIVE = {
  './data/uploads': '/srv/shop/data/uploads',
  notes: `${VOLUMES}/shop_notes/_data`,
  db: `${VOLUMES}/shop_db/_data`,
};
type Target = keyof typeof LIVE;
const UPLOADS = LIVE['./data/uploads'];

export class Model {
  hasDatabase = false;
  /** A text for each write of the owner that has to exist. */
  written = new Set<string>();
  writes = 0;
  /** All that restores and rollbacks have printed. */
  output = '';
  isAway = false;
  isMounted = false;
  isUnfinished = false;
  /** Whether nobody has touched the machine since a plain restore was interrupted. */
  isResumable = false;
  /** `live`: the writes that were live before the first attempt, unless the owner has swapped directories since. */
  rollback: { command: string; live?: string[] | undefined } | undefined;
}

export type Action = fc.AsyncCommand<Model, NewMachine>;

/** How often each kind of action has run, and how it has ended. */
export const tally = new Map<string, number>();
const count = (what: string) => tally.set(what, (tally.get(what) ?? 0) + 1);

export async function setUp(machine: NewMachine, hasDatabase: boolean): Promise<Model> {
  await layOut(machine, {
    ...WEB_SOURCE,
    'compose.yml': {
      services: {
        web: builtWebWith('./data/uploads:/media', 'notes:/notes'),
        ...(hasDatabase && { db: { ...DB, volumes: ['db:/var/lib/postgresql/data'] } }),
      },
      volumes: { notes: {}, ...(hasDatabase && { db: {} }) },
    },
    'drills/shop.drill.yml': drillWith({
      './data/uploads': FILES,
      notes: { files: '/notes.tar' },
      ...(hasDatabase && { db: DUMP }),
    }),
  });
  // /under shows what a mounted disk hides.
  await machine.root.ok(`tar -cf /srv/notes.tar -C /srv/backup/files .; cp -p /srv/notes.tar /srv/backup
mkdir -p /srv/disk /under; mountpoint -q /under || mount --bind --make-private /srv /under; mount --make-private -t tmpfs tmpfs /srv/disk
${REBUILD}`);
  return Object.assign(new Model(), { hasDatabase });
}

/** Returns each write with the file that has it. The log of Postgres does not count. */
async function findWrites({ root }: NewMachine, directories: readonly string[]): Promise<[string, string][]> {
  const found = await root.ok(
    `grep -rHaoEs -D skip --exclude-dir=pg_wal 'written-[0-9]{3}' ${directories.join(' ')} || true`,
  );
  return [...found.matchAll(/^(.*):(written-\d+)$/gm)].map(([, file = '', text = '']) => [
    text,
    file.replace(/^\/under/, '/srv'),
  ]);
}

const writesIn = async (machine: NewMachine, directories: readonly string[] = Object.values(LIVE)) =>
  [...new Set((await findWrites(machine, directories)).map(([text]) => text))].sort();

/** @param isTold false after a kill: the next command names what the killed one has moved */
async function expectNothingLost(model: Model, machine: NewMachine, isTold: boolean): Promise<void> {
  const found = [
    ...(await findWrites(machine, ['/under', '/srv/disk', VOLUMES, '/var/lib/docker/swarm-drill'])),
    ...(await findInContainers(machine)),
  ];
  const isKnown = (file: string): boolean => {
    const [aside] = /[^/]+\.aside-[^/]+|aside-[^/]+\/[^/]+/.exec(file) ?? [];
    const isOwners = [...Object.values(LIVE), '/srv/disk', '/srv/moved', 'container'].some((one) =>
      file.startsWith(`${one}/`),
    );
    return isOwners || (aside !== undefined && model.output.includes(aside));
  };
  const lost = [...model.written].filter(
    (text) => !found.some(([one, file]) => one === text && (!isTold || isKnown(file))),
  );
  expect(lost, `lost writes; found ${JSON.stringify(found)}\n${model.output}`).toEqual([]);
}

const action = (name: string, run: Action['run'], check: Action['check'] = () => true): Action => ({
  check,
  run,
  toString: () => name,
});

const byOwner = (
  name: string,
  run: (model: Model, machine: NewMachine) => Promise<unknown>,
  check?: Action['check'],
): Action =>
  action(
    name,
    async (model, machine) => {
      count(name);
      model.isResumable = false;
      await run(model, machine);
      await expectNothingLost(model, machine, false);
    },
    check,
  );

/** The owner gives up the writes that this action deletes. */
const givingUp = (
  name: string,
  run: (machine: NewMachine) => Promise<unknown>,
  find: (machine: NewMachine) => Promise<string[]>,
): Action =>
  byOwner(name, async (model, machine) => {
    const before = await find(machine);
    await run(machine);
    const after = await find(machine);
    for (const text of before.filter((one) => !after.includes(one))) model.written.delete(text);
  });

const writesInContainers = async (machine: NewMachine): Promise<string[]> =>
  (await findInContainers(machine)).map(([text]) => text);

const compose = (words: string): Action =>
  givingUp(
    `compose ${words}`,
    ({ root }) => root.sh(`cd /srv/shop; docker compose ${words}`),
    writesInContainers,
  );

export const rebuild = byOwner('rebuild an image', (_, { root }) => root.ok(REBUILD));

export const up = compose('up --detach');

/** A text has as many bytes as the restored file that it may replace. */
export const write = (kind: 'adds' | 'replaces'): Action =>
  byOwner(`write that ${kind}`, async (model, { root }) => {
    const put = async (script: (text: string) => string) => {
      const text = `written-${String(++model.writes).padStart(3, '0')}`;
      if ((await root.sh(script(text))).exitCode === 0) model.written.add(text);
    };
    await root.ok(`mkdir -p ${UPLOADS}`);
    for (const directory of [UPLOADS, LIVE.notes])
      await put(
        (text) =>
          `cd ${directory}; name=${text}; if [ ${kind} = replaces ] && grep -qs picture 2.txt; then name=2.txt; fi; printf ${text} >$name`,
      );
    await put((text) => writeInContainer('shop-web-1', text));
    if (model.hasDatabase) await put((text) => writeInContainer('shop-db-1', text));
    if (model.hasDatabase)
      await put(
        (
          text,
        ) => `docker exec shop-db-1 timeout 15 sh -c 'until pg_isready -q -h 127.0.0.1; do sleep 0.2; done'
docker exec shop-db-1 psql -U shop -v ON_ERROR_STOP=1 -c "create table if not exists mine (a text); insert into mine values ('${text}')" -c checkpoint`,
      );
  });

const swap = (name: string, script: (model: Model) => string, check?: Action['check']): Action =>
  byOwner(
    name,
    (model, { root }) => {
      if (model.rollback) model.rollback.live = undefined;
      return root.ok(`cd /srv/shop; mkdir -p data/uploads /srv/moved; ${script(model)}`);
    },
    check,
  );

export const move = swap(
  'move the directory away or back',
  (model) =>
    (model.isAway = !model.isAway)
      ? 'mv data /srv/moved/away'
      : 'mv data "$(mktemp -d -p /srv/moved)"; mv /srv/moved/away data',
  ({ isMounted }) => !isMounted,
);

const mount = swap('mount or unmount another disk', (model) =>
  (model.isMounted = !model.isMounted) ? 'mount --bind /srv/disk data/uploads' : 'umount --lazy data/uploads',
);

/** Deletes stopped containers, untagged images, and the project's own volumes if no container uses them. */
const prune = givingUp(
  'prune',
  ({ root }) =>
    root.ok('docker container prune --force; docker volume prune --all --force; docker image prune --force'),
  async (machine) => [...(await writesIn(machine)), ...(await writesInContainers(machine))],
);

interface Restore {
  setsAside: boolean;
  only?: Target | undefined;
  /** A kill comes this many milliseconds after the restore has printed this many lines below its plan. */
  trouble?: 'damage' | { lines: number; delay: number } | undefined;
}

function scriptOf({ setsAside, only, trouble }: Restore): string {
  const command = `swarm-drill restore shop --yes ${setsAside ? '--set-aside' : ''} ${only ? `--only ${only}` : ''}`;
  if (trouble === undefined) return command;
  if (trouble === 'damage')
    return `trap 'cp -p /srv/notes.tar /srv/backup' EXIT; truncate --size 2050 /srv/backup/notes.tar; ${command}`;
  return `: >/tmp/said; ${command} >/tmp/said 2>&1 & restore=$!
until [ "$(sed -n '/get the tools/,$p' /tmp/said | wc -l)" -ge ${trouble.lines} ] || ! kill -0 $restore; do sleep 0.05; done
sleep ${trouble.delay / 1000}; grep -q '^Left to do' /tmp/said || kill -KILL $restore || true
wait $restore || code=$?; cat /tmp/said
while docker ps -a --format '{{.Names}}' | grep -q swarm-drill-restore; do sleep 0.2; [ $((++turns)) -lt 25 ] || break; done; exit \${code:-0}`;
}

export const restore = (options: Restore): Action =>
  action(
    `restore ${JSON.stringify(options)}`,
    async (model, machine) => {
      const { setsAside, only, trouble } = options;
      const others = [
        '/dev/null',
        ...Object.entries(LIVE).flatMap(([name, path]) => (only && name !== only ? path : [])),
      ];
      const [live, unselected] = await Promise.all([writesIn(machine), writesIn(machine, others)]);
      const { exitCode, said } = await machine.root.sh(`cd /srv/shop; ${scriptOf(options)}`);
      count(`restore${only ? ' --only' : ''}: exit code ${exitCode}`);
      model.output += said;
      await expectNothingLost(model, machine, said.includes('Left to do'));
      expect(await writesIn(machine, others), said).toEqual(unselected);
      // The expectation asks for a file of the uploads, which the owner may have moved away.
      const lacksUploads =
        others.includes(UPLOADS) && (await machine.root.sh(`test -f ${UPLOADS}/1.txt`)).exitCode !== 0;
      const mayRefuse = !setsAside && !(model.isResumable && !only);
      expect(
        [
          0,
          ...(lacksUploads ? [1] : []),
          ...(mayRefuse ? [64] : []),
          ...(trouble ? [trouble === 'damage' ? 1 : 137] : []),
        ],
        model.output,
      ).toContain(exitCode);
      if (exitCode === 64) return expect(await writesIn(machine)).toEqual(live);
      if (exitCode === 0) await expectBackupIsLive(model, machine, only);

      const [, script] = /^rollback script: (.*)/m.exec(said) ?? [];
      const command = said.includes('old state back')
        ? commandsAfter(said, 'old state back').trim()
        : script && `bash ${script}`;
      if (!model.isUnfinished) model.rollback = command ? { command, live } : undefined;
      else if (command) model.rollback = { ...model.rollback, command };
      model.isUnfinished = exitCode !== 0 || said.includes('is still incomplete');
      model.isResumable = exitCode !== 0 && !only && (!setsAside || trouble === 'damage');
    },
    ({ hasDatabase }) => hasDatabase || options.only !== 'db',
  );

async function expectBackupIsLive(model: Model, { root }: NewMachine, only?: Target): Promise<void> {
  for (const name of ['./data/uploads', 'notes'] as const)
    if ((only ?? name) === name) await root.ok(`diff -r /srv/backup/files ${LIVE[name]}`);
  if (!only)
    expect(await root.ok('docker exec shop-web-1 cat /media/2.txt /notes/2.txt')).toBe(
      'picture twopicture two',
    );
  if (model.hasDatabase && (only ?? 'db') === 'db')
    expect(await sql(root, "select count(*), to_regclass('mine') from orders")).toBe('500|');
}

const rollBack = action(
  'roll back twice',
  async (model, machine) => {
    const { command = '', live } = model.rollback ?? {};
    const { exitCode, said } = await machine.root.sh(command);
    count(`rollback: exit code ${exitCode}`);
    model.output += said;
    await expectNothingLost(model, machine, exitCode === 0);
    // The owner has moved away the directory with the data that was set aside.
    if (!live && said.includes('is missing or empty')) return;
    expect(exitCode, said).toBe(0);
    const after = await writesIn(machine);
    expect(after, model.output).toEqual(
      expect.arrayContaining(live?.filter((one) => model.written.has(one)) ?? []),
    );
    expect(await machine.root.ok(command)).toContain('Already rolled back');
    expect(await writesIn(machine)).toEqual(after);
    Object.assign(model, { rollback: undefined, isUnfinished: false, isResumable: false });
  },
  ({ rollback }) => rollback !== undefined,
);

const anyRestore = fc
  .record({
    setsAside: fc.constantFrom(true, true, false),
    only: fc.constantFrom<Restore['only']>(
      undefined,
      undefined,
      undefined,
      undefined,
      'db',
      'notes',
      './data/uploads',
    ),
    trouble: fc.oneof(
      fc.constantFrom<Restore['trouble']>(undefined, 'damage'),
      fc.record({ lines: fc.integer({ min: 1, max: 9 }), delay: fc.nat(500) }),
    ),
  })
  .map(restore);

export const anyAction: fc.Arbitrary<Action> = fc.oneof(
  { weight: 5, arbitrary: anyRestore },
  { weight: 4, arbitrary: fc.constantFrom(write('adds'), write('replaces')) },
  { weight: 3, arbitrary: fc.constant(rollBack) },
  { weight: 3, arbitrary: fc.constant(rebuild) },
  { weight: 3, arbitrary: fc.constantFrom(up, up, compose('down'), compose('down web')) },
  { weight: 4, arbitrary: fc.constantFrom(move, move, mount, mount, prune) },
);
