// A workload that uses the exports of `swarm-drill/workload`, as users of 0.5.0 write it.
// This must compile. Change it only by a step of CHANGELOG.md.
import type {
  Application,
  Aspect,
  AspectSeen,
  Check,
  Kept,
  Node,
  Observation,
  Size,
  Swarm,
} from 'swarm-drill';
import {
  CATALOG_LIMITS,
  combineWithWal,
  compareDatabases,
  compareFiles,
  type Comparison,
  type ContainerProcess,
  createAgeIdentity,
  DATABASE_ASPECTS,
  type DatabaseDifferences,
  type DatabaseObjects,
  DEFINITION_ASPECTS,
  differencesBetween,
  DrillError,
  type Entry,
  evictAndEmptyVolume,
  currentSignal,
  FILE_ASPECTS,
  type FileManifest,
  finding,
  type ImageRecipe,
  type InventoryKind,
  KEY_VALUE_ASPECTS,
  type KeyValueClient,
  type KeyValueService,
  measurePackAndUnpack,
  NOT_COMPARED,
  type Objects,
  openKeyValueClient,
  orAborted,
  operatorCommand,
  outputOf,
  type PointInTimeResult,
  type PointInTimeTarget,
  type PostgresArchive,
  type PostgresService,
  readCliVersion,
  readDatabaseObjects,
  readSecretsInTasks,
  readWalPosition,
  reasonOf,
  type RebuildTarget,
  type RebuiltServices,
  type RedeployedStack,
  type RestoredWal,
  retryWhile,
  runProgram,
  type SealedSecrets,
  sealSecrets,
  type SecretValues,
  type SqlQuery,
  STABLE_SESSION,
  type StackSource,
  type StackTarget,
  step,
  STORAGE_ASPECTS,
  type Volume,
  waitUntil,
  withServicesStopped,
} from 'swarm-drill/workload';

const STACK = 'shop';
const ROWS: Readonly<Record<Size, number>> = { small: 100, medium: 10_000, large: 1_000_000 };

const postgres: ImageRecipe = {
  role: 'postgres',
  registry: 'postgres:17.6-trixie',
  debian: {
    packages: ['postgresql-17'],
    without: ['perl'],
    suite: 'trixie',
    files: { '/usr/local/bin/entrypoint': '#!/bin/sh\nexec postgres "$@"\n' },
    after: ['chroot "$1" mkdir -p /var/lib/postgresql/data'],
    changes: ['STOPSIGNAL SIGINT'],
  },
};
const web: ImageRecipe = {
  role: 'web',
  registry: { base: 'debian:trixie-slim' },
  debian: { packages: ['nginx'] },
};

/** What a method may lose, and which of it the shop can do without. */
const ACCEPTED: readonly Aspect[] = [
  ...FILE_ASPECTS.filter((aspect) => aspect.startsWith('mtime')),
  ...DATABASE_ASPECTS.slice(1, 2),
  ...DEFINITION_ASPECTS.slice(0, 1),
  ...KEY_VALUE_ASPECTS.slice(1),
  ...STORAGE_ASPECTS,
];

export interface ShopContents {
  readonly objects: DatabaseObjects;
  readonly orders: Objects;
  readonly uploads: FileManifest;
}

export class Shop implements Application {
  readonly swarm: Swarm;

  constructor(swarm: Swarm) {
    this.swarm = swarm;
  }

  get database(): PostgresService {
    return { swarm: this.swarm, service: `${STACK}_db`, user: 'postgres', database: 'shop' };
  }
  get archive(): PostgresArchive {
    return { ...this.database, archive: '/archive' };
  }
  get sessions(): KeyValueService {
    return { swarm: this.swarm, service: `${STACK}_sessions`, passwordFile: '/run/secrets/sessions' };
  }

  async write(id: string): Promise<void> {
    await this.query(`INSERT INTO orders (id) VALUES ('${id}')`);
  }

  async present(ids: readonly string[]): Promise<readonly string[]> {
    const rows = await this.query<{ id: string }>('SELECT id FROM orders');
    const there = new Set(rows.map(({ id }) => id));
    return ids.filter((id) => there.has(id));
  }

  readonly query: SqlQuery = async <Row>(sql: string): Promise<readonly Row[]> => {
    const argv = ['psql', '--username=postgres', '--command', STABLE_SESSION, '--command', sql, 'shop'];
    const printed = await this.swarm.execInTask(this.database.service, argv);
    return JSON.parse(printed) as readonly Row[];
  };

  async volume(name: string): Promise<Volume> {
    return {
      swarm: this.swarm,
      node: await this.swarm.nodeOf(this.database.service),
      name: `${STACK}_${name}`,
    };
  }

  /** For `baselineTiming`. */
  async timing(): Promise<{
    readonly bytes: number;
    readonly seconds: number;
    readonly unpackSeconds: number;
  }> {
    return measurePackAndUnpack([await this.volume('uploads')]);
  }

  async contents(uploads: FileManifest): Promise<ShopContents> {
    const orders = Object.fromEntries(
      (await this.query<{ id: string }>('SELECT id FROM orders')).map((row) => [row.id, row]),
    );
    return { objects: await readDatabaseObjects(this.query), orders, uploads };
  }

  checks(baseline: ShopContents, readUploads: () => Promise<FileManifest>): Check[] {
    const observe = async (): Promise<Observation> => {
      const now = await this.contents(await readUploads());
      const database: DatabaseDifferences = compareDatabases(baseline.objects, now.objects);
      const before: AsyncIterable<Entry> = baseline.uploads;
      const files: Comparison = await compareFiles(before, now.uploads, { loses: ACCEPTED });
      const rows: AspectSeen = {
        aspect: 'rows',
        compared: Object.keys(baseline.orders).length,
        mismatched: 0,
      };
      return {
        compared: rows.compared + files.compared,
        differences: [
          ...differencesBetween('order', baseline.orders, now.orders),
          ...database.schema,
          ...database.grants,
          ...files.differences,
        ],
        aspects: [rows, ...files.aspects],
        excluded: Object.values(NOT_COMPARED).map((what) => ({ what, count: 1 })),
      };
    };
    const covers: readonly InventoryKind[] = ['volumes'];
    return [
      {
        name: 'the shop is the same',
        required: true,
        covers: covers.length > 0 ? ['volume contents'] : [],
        doesNotProve: CATALOG_LIMITS,
        observe,
      },
      {
        name: 'sessions answer',
        required: false,
        covers: [],
        aspect: 'keys',
        doesNotProve: 'which sessions there are',
        observe: async () => {
          const client: KeyValueClient = await openKeyValueClient(this.sessions);
          const [answer] = await client.send(['PING']);
          return answer === undefined ? { unproven: 'it did not answer' } : { compared: 1, differences: [] };
        },
      },
    ];
  }
}

export const shop = {
  images: [postgres, web],

  async deploy(swarm: Swarm, { seed, size }: { readonly seed: string; readonly size: Size }): Promise<Shop> {
    await swarm.label('manager-1', { shop: 'here' });
    const manager = await swarm.manager();
    const [major = 0] = (await readCliVersion(manager)) ?? [];
    if (major < 20) throw new DrillError(`docker ${major}: too old`, { code: 'old-cli', hint: 'Update it.' });
    const compose = await runProgram('sed', [`s/IMAGE/${swarm.imageOf('postgres')}/`, 'shop.yml'], {
      hint: 'Install sed.',
    });
    await step(
      'deploy the shop',
      () => swarm.deploy(STACK, compose),
      operatorCommand(manager, 'docker stack deploy …'),
    );
    await swarm.converged();
    const deployed = new Shop(swarm);
    await waitUntil('the first answer', async () => {
      const there = await deployed.present([]).catch(reasonOf);
      return typeof there === 'string' ? { notYet: there } : { done: there };
    });
    for (let row = 0; row < ROWS[size]; row++) {
      const write = (): Promise<void> => orAborted(currentSignal(), () => deployed.write(`${seed}-${row}`));
      await retryWhile('write an order', write, (error) => error.message.includes('starting up'));
    }
    return deployed;
  },

  /** Restores the volumes first, then lets the services start. */
  async restoreInto(swarm: Swarm, kept: { readonly uploads: Kept<Volume, unknown> }): Promise<Shop> {
    const restored = new Shop(swarm);
    const labels = await swarm.removeLostMembers();
    const node: Node = swarm.node('manager-1');
    await kept.uploads.restoreInto(await evictAndEmptyVolume({ swarm, node, name: `${STACK}_uploads` }));
    for (const [name, own] of Object.entries(labels)) await swarm.label(name, own);
    await withServicesStopped(swarm, [restored.sessions.service], async () => chown(node));
    return restored;
  },
};

async function chown(node: Node): Promise<void> {
  const running: ContainerProcess = await node.startTool({
    argv: ['chown', '-R', '1000', '/data'],
    volumes: { [`${STACK}_uploads`]: '/data' },
  });
  const { exitCode, stderr } = await outputOf(running);
  if (exitCode !== 0) throw finding(`chown: ${stderr}`, { code: 'chown-failed', node: node.name });
}

/** Seals what the tasks have as secrets, for a key pair that stays outside of the swarm. */
export async function sealShopSecrets(swarm: Swarm): Promise<SealedSecrets> {
  const { identity, recipient } = await createAgeIdentity();
  const values: SecretValues = await readSecretsInTasks(swarm);
  const sealed = await sealSecrets(values, recipient);
  return { sealed: async () => sealed, identity: async () => identity };
}

export const shopFiles = (swarm: Swarm, directory: string): StackSource => ({
  swarm,
  stack: STACK,
  directory,
  compose: ['shop.yml'],
});

export async function redeploy(
  kept: {
    readonly stack: Kept<StackTarget, RedeployedStack>;
    readonly services: Kept<RebuildTarget, RebuiltServices>;
  },
  swarm: Swarm,
  secrets: SealedSecrets,
): Promise<readonly string[]> {
  const { services, commit } = await kept.stack.restoreInto({ swarm, secrets });
  const rebuilt = await kept.services.restoreInto({
    swarm,
    secrets,
    holdBack: 'services',
    leaveOut: services,
  });
  await rebuilt.release();
  return [commit, ...rebuilt.created];
}

/** Recovers the database to a moment. */
export async function recover(
  base: Kept<PointInTimeTarget, PointInTimeResult>,
  wal: readonly Kept<Volume, RestoredWal>[],
  to: Volume,
): Promise<string | undefined> {
  const combined = combineWithWal(base, wal, { archive: `${STACK}_archive`, to: '2026-11-23T02:15:07Z' });
  return (await combined.restoreInto(to)).lastTransaction;
}

export const nextSegment = (running: Shop): Promise<string> => readWalPosition(running.database);
