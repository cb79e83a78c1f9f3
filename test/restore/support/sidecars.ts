// A shop with backup sidecars that write into its backup source, restored as a project and as a swarm.
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { commandsAfter, type Hoster, type NewMachine } from './machines.ts';
import { DB, DUMP, drillWith, FILES, layOut, VOLUMES, webWith } from './small-project.ts';

export interface Shapes {
  /** Each is deployed twice: `DATA` in its volumes stands for a named volume or a bind mount, and `OUT` for its directory in the source. */
  readonly sidecars: Readonly<
    Record<string, { readonly volumes: readonly string[] } & Record<string, unknown>>
  >;
  /** By path in the project. */
  readonly files: Readonly<Record<string, string>>;
  readonly configs?: object;
  /** How long the backup source is watched after the restore, in ms. */
  readonly watched: number;
  /** Runs on each new machine. */
  readonly setUp?: string;
}

const SOURCE = '/mnt/nas';
const DATA = { volume: 'uploads', bind: '/srv/pictures' };
const FILL = `docker volume create shop_uploads; cp -rT /mnt/backup/files ${VOLUMES}/shop_uploads/_data; cp -rT /mnt/backup/files /srv/pictures`;
/** This kernel may have no IPVS. */
const DNSRR = { endpoint_mode: 'dnsrr' };

function servicesOf({ sidecars }: Shapes): Record<string, object> {
  const all = Object.entries(sidecars).flatMap(([shape, service]) =>
    Object.entries(DATA).map(([kind, data]) => {
      const name = `${shape}-${kind}`;
      const volumes = service.volumes.map((one) =>
        one.replace(/^DATA/, data).replace(/^OUT/, `${SOURCE}/${name}`),
      );
      return [name, { init: true, ...service, volumes }] as const;
    }),
  );
  return Object.fromEntries(all);
}

/** It has a backup job, and does not start it. */
const WEB = webWith('uploads:/media', '/srv/pictures:/pictures', './job.sh:/job.sh:ro', `${SOURCE}:/nas`);

async function prepare(
  machine: NewMachine,
  shapes: Shapes,
  services: object,
  drill: object = {},
): Promise<void> {
  await layOut(machine, {
    'compose.yml': { services, volumes: { db: {}, uploads: {} }, configs: shapes.configs },
    'job.sh': '#!/bin/sh\ntar czf /nas/all.tgz /media && restic forget --prune\n',
    'drills/shop.drill.yml': drill,
    ...shapes.files,
  });
  await machine.root.ok(`find /srv/shop -name '*.sh' -exec chmod +x {} +
rm -rf ${SOURCE}; cp -r /mnt/backup ${SOURCE}; cd ${SOURCE}; mkdir ${Object.keys(servicesOf(shapes)).join(' ')}
${shapes.setUp ?? ''}`);
}

const stateOfSource = ({ root }: NewMachine): Promise<string> =>
  root.ok(`find ${SOURCE} -printf '%p %T@\\n' -type f -exec sha256sum {} + | sort`);

/** Runs `start`, and waits until each sidecar has written into its directory. */
async function expectBackups({ root }: NewMachine, shapes: Shapes, start: string): Promise<void> {
  await root.ok(`touch /mnt/started\n${start}`);
  const names = Object.keys(servicesOf(shapes)).join(' ');
  const idle = `for name in ${names}; do find ${SOURCE}/$name -type f -newer /mnt/started | grep -q . || echo $name; done`;
  await expect.poll(() => root.ok(idle), { timeout: 120_000, interval: 2000 }).toBe('');
}

/** @returns what `restore` has printed */
export async function restoreProject(
  machine: NewMachine,
  shapes: Shapes,
  more: object = {},
): Promise<string> {
  const sidecars = servicesOf(shapes);
  const db = { ...DB, volumes: ['db:/var/lib/postgresql/data'] };
  const empty = Object.keys(sidecars).map((name) => [`${SOURCE}/${name}`, { empty: 'backups' }]);
  const targets = { db: DUMP, uploads: FILES, '/srv/pictures': FILES, [SOURCE]: { empty: 'backups' } };
  const drill = drillWith({ ...targets, ...Object.fromEntries(empty) }, { from: { directory: SOURCE } });
  await prepare(machine, shapes, { db, web: WEB, ...sidecars, ...more }, drill);
  const before = await stateOfSource(machine);
  const said = await machine.root.ok('cd /srv/shop; swarm-drill restore shop --yes');
  await sleep(shapes.watched);
  expect(await stateOfSource(machine)).toBe(before);
  expect(await machine.root.ok("docker ps --all --format '{{.Names}}' | sort | xargs")).toBe(
    'shop-db-1 shop-web-1',
  );
  await expectBackups(machine, shapes, commandsAfter(said, 'Start the services that wait'));
  return said;
}

/** Burns `old`. The new machine has the project, and an empty directory for the pictures. @returns what `swarm restore` has printed */
export async function restoreSwarm(hoster: Hoster, old: NewMachine, shapes: Shapes): Promise<string> {
  const others = {
    db: { ...DB, volumes: ['db:/var/lib/postgresql/data'] },
    web: { ...WEB, volumes: WEB.volumes.slice(1) },
  };
  const services = Object.entries<{ deploy?: object }>({ ...others, ...servicesOf(shapes) } as never).map(
    ([name, service]) => [name, { ...service, deploy: { ...DNSRR, ...service.deploy } }],
  );
  await prepare(old, shapes, Object.fromEntries(services));
  await expectBackups(
    old,
    shapes,
    `${FILL}
docker swarm init; cd /srv/shop; docker stack deploy --detach --resolve-image never --compose-file compose.yml shop`,
  );
  await old.root
    .ok(`sleep 6; echo 'only for this test, and long enough' >/mnt/phrase; cp -a /srv/shop /mnt/project
swarm-drill swarm backup --output /mnt/swarm.age --passphrase-file /mnt/phrase`);
  await old.burn();

  const machine = await hoster.rent('new', 10);
  await machine.root.ok(
    `docker load --input /mnt/shop.tar; cp -a /mnt/project /srv/shop; mkdir /srv/pictures\n${shapes.setUp ?? ''}`,
  );
  const before = await stateOfSource(machine);
  const said = await machine.root.ok(
    'swarm-drill swarm restore --input /mnt/swarm.age --passphrase-file /mnt/phrase',
  );
  await sleep(shapes.watched);
  expect(await stateOfSource(machine)).toBe(before);
  const running = `docker ps --all --format '{{.Label "com.docker.swarm.service.name"}}' | sort -u`;
  expect(await machine.root.ok(running)).toBe('shop_web');
  const commands = said.match(/^ +docker service update .*/gm) ?? [];
  await expectBackups(machine, shapes, `${FILL}\n${commands.join('\n')}`);
  return said;
}
