// Each database of production is paired with the entry that restored it, or is missing.
import { expect, test } from 'vitest';
import type { Manifest } from '../../../../../src/pipeline/verify/production/manifest/format.ts';
import type { Numbers } from '../../../../../src/model/contents.ts';
import type { BackupDrill } from '../../../../../src/project/drill-file/definition.ts';
import { findTargets } from '../../../../../src/project/drill-file/targets.ts';
import type { RestoredDatabases } from '../../../../../src/pipeline/verify/production/database-pair.ts';
import { pairDatabases } from '../../../../../src/pipeline/verify/production/databases.ts';
import { readFiles } from '../../../project/compose/files.ts';

const SHOP = `
services:
  db: { image: "postgres:17", environment: { POSTGRES_DB: shop }, volumes: ["data:/var/lib/postgresql/data"] }
volumes: { data: {} }
`;
const DUMP = { db: { postgres: '/shop.sql' } };
const BOTH = { db: { postgres: ['/shop.sql', '/wiki.sql'] } };
const ORDERS = { db: { orders: 5 } };

interface Case {
  readonly restore: BackupDrill['restore'];
  /** The tables that each entry has loaded. */
  readonly loaded?: Record<string, Numbers>;
  readonly missing?: string[];
  /** Default: `loaded`. */
  readonly paired?: Record<string, Numbers>;
  readonly unused?: Record<string, string>;
  readonly isLeftOut?: true;
  readonly gaps?: [];
  readonly defaultDatabase?: string;
}

test.for(
  Object.entries<Case>({
    'a second database that is never dumped is missing': { restore: DUMP, loaded: ORDERS, missing: ['wiki'] },
    'a dump in the wrong database restores neither': {
      restore: DUMP,
      loaded: { db: { pages: 3 } },
      paired: { db: {} },
      missing: ['shop', 'wiki'],
    },
    '`database` says where a dump belongs': {
      restore: { db: { ...DUMP.db, database: 'wiki' } },
      loaded: { db: { pages: 3 } },
      missing: ['shop'],
    },
    'pg_dumpall restores all': { restore: DUMP, loaded: { db: { orders: 5, 'wiki.public.pages': 3 } } },
    'several dumps have a pair each': { restore: BOTH, loaded: { ...ORDERS, 'db/wiki': { pages: 3 } } },
    'the default database may have another name in production': {
      restore: DUMP,
      loaded: ORDERS,
      defaultDatabase: 'live',
      missing: ['wiki'],
    },
    'a server without a restore target is missing': {
      restore: {},
      paired: { db: {} },
      missing: ['shop', 'wiki'],
    },
    'a tool that restores files need not restore unlogged tables': {
      restore: { db: { load: '/base', with: 'restore' } },
      loaded: { db: { orders: 5, 'wiki.public.pages': 0 } },
      paired: ORDERS,
    },
    '`empty` excludes a service': { restore: { db: { empty: 'a cache' } } },
    '`empty` excludes a data directory': { restore: { data: { empty: 'a cache' } } },
    '`empty` excludes one database': {
      restore: { ...DUMP, 'db/wiki': { empty: 'retired' } },
      loaded: ORDERS,
    },
    '`unused` excludes the database of a dump': {
      restore: DUMP,
      loaded: ORDERS,
      unused: { '/wiki-*.sql': 'retired' },
    },
    '`leave-out` excludes a service': { restore: {}, isLeftOut: true },
    '`restore --only` may skip a server': { restore: DUMP, gaps: [] },
    '`restore --only` may skip a dump': { restore: BOTH, loaded: ORDERS, gaps: [] },
  }),
)(
  '%s',
  async ([
    ,
    {
      restore,
      loaded = {},
      paired = loaded,
      missing = [],
      unused,
      isLeftOut,
      gaps,
      defaultDatabase = 'shop',
    },
  ]) => {
    const stack = await readFiles({ 'shop.yml': SHOP });
    const server = {
      project: stack.name,
      service: 'db',
      product: 'Postgres',
      countedAt: new Date(0).toISOString(),
      defaultDatabase,
      databases: [
        { name: defaultDatabase, tables: [{ name: 'public.orders', rows: 5 }] },
        { name: 'wiki', tables: [{ name: 'public.pages', rows: 3, isVolatile: true }] },
        { name: 'new', tables: [{ name: 'public.drafts', rows: 0 }] },
      ],
    };
    const servers = [server, { ...server, project: 'other' }];
    const manifest = { services: servers, servers, mounts: [], sqlite: [] } as unknown as Manifest;
    const targets = findTargets({ restore, from: { directory: '/backup' } }, [stack]);
    const stored = targets.filter(({ name }) => name in loaded);
    const pairs = await pairDatabases([manifest], {
      asked: { stacks: [stack], leftOut: new Set(isLeftOut && [`${stack.name}_db`]) },
      drill: { restore, unused },
      targets,
      gaps,
      found: { stored: stored.map((target) => ({ target, item: { changedAt: new Date(9000) } })) },
      data: {
        entries: new Map(
          stored.map(({ name, kind }) => [name, { kind, counted: { amounts: { tables: loaded[name] } } }]),
        ),
      },
    } as unknown as RestoredDatabases);
    expect(Object.fromEntries(pairs.map((one) => [one.name, one.production.amounts.tables ?? {}]))).toEqual(
      paired,
    );
    expect(pairs.flatMap((one) => one.missingDatabases.map(({ name }) => name))).toEqual(missing);
    expect(pairs.flatMap((one) => one.production.gap ?? [])).toEqual(stored.map(() => 9));
  },
);
