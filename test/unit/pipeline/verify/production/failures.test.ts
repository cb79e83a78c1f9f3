// What the manifest failed to record leaves the drill inconclusive, until somebody accepts that failure.
import { expect, test } from 'vitest';
import {
  type DatabasePair,
  emptyPair,
  toProduction,
  uncountedInProduction,
} from '../../../../../src/pipeline/verify/production/database-pair.ts';
import { judgeDatabases } from '../../../../../src/pipeline/verify/production/judge-databases.ts';
import { judgeManifests } from '../../../../../src/pipeline/verify/production/judge-manifests.ts';
import type { Manifest } from '../../../../../src/pipeline/verify/production/manifest/format.ts';
import type { Restore } from '../../../../../src/pipeline/verify/production/mounts.ts';
import { pairServer } from '../../../../../src/pipeline/verify/production/pair-server.ts';
import { findTargets } from '../../../../../src/project/drill-file/targets.ts';
import { openNights } from '../../../../support/past.ts';
import { readFiles } from '../../../project/compose/files.ts';

const SHOP = `
services:
  web: { image: web, volumes: ["uploads:/uploads"] }
  proxy: { image: proxy }
volumes: { uploads: {} }
`;
const TIME = new Date(0).toISOString();

interface Recorded {
  readonly services?: readonly string[];
  readonly unknown?: string;
  readonly swarmNodes?: readonly string[];
  readonly isDumpAlone?: boolean;
}

async function openShop() {
  const [stack, nights] = [await readFiles({ 'shop.yml': SHOP }), await openNights('/production/manifest')];
  const drill = { restore: { uploads: { files: '/uploads' } }, from: { directory: '/backup' } };
  const targets = findTargets(drill, [stack]);
  const restore = {
    asked: { stacks: [stack], leftOut: new Set() },
    drill,
    targets,
    found: { stored: targets.map((target) => ({ target })) },
  } as unknown as Restore;
  const night = ({ services = ['web'], unknown, swarmNodes, isDumpAlone }: Recorded = {}) => {
    const uses = [{ project: stack.name, service: 'web', path: '/uploads' }];
    const manifest = {
      node: 'web-1',
      startedAt: TIME,
      swarmNodes,
      services: services.map((service) => ({ project: stack.name, service })),
      servers: [],
      mounts: services.includes('web') ? [{ kind: 'volume', source: 'shop_uploads', uses, unknown }] : [],
    } as unknown as Manifest;
    return nights.night((past) => judgeManifests([manifest], restore, past, { isDumpAlone }));
  };
  return { night, accept: nights.accept };
}

test.for<[Recorded, string]>([
  [{ unknown: 'timed out' }, 'production-mount-not-fully-listed'],
  [{ services: [] }, 'project-not-in-manifest'],
  [{ services: ['proxy'] }, 'service-not-in-manifest'],
  [{ swarmNodes: ['web-1', 'web-2'] }, 'swarm-node-without-manifest'],
])('%j is inconclusive, and an acceptance ends with a complete manifest', async ([recorded, code]) => {
  const { night, accept } = await openShop();
  expect(await night(recorded)).toMatchObject({ result: 'unproven', reasons: [{ code }] });
  await accept('known');
  expect((await night(recorded)).result).not.toBe('unproven');
  expect(await night({ swarmNodes: ['web-1'] })).toMatchObject({ result: 'pass', reasons: [] });
  expect(await night(recorded)).toMatchObject({ result: 'unproven' });
});

test('an accepted failure does not cover another one of the same mount', async () => {
  const { night, accept } = await openShop();
  await night({ unknown: 'permission denied' });
  await accept('lost+found');
  expect(await night({ unknown: 'timed out' })).toMatchObject({ result: 'unproven' });
});

test('a dump alone needs no manifest of its project', async () => {
  const { night } = await openShop();
  expect(await night({ services: [], isDumpAlone: true })).toMatchObject({ result: 'open' });
});

const counted = { amounts: { tables: { orders: 5 } }, flaws: {} };
const withRows = (rows: number | null): DatabasePair => ({
  ...emptyPair('db'),
  production: toProduction([{ name: 'orders', rows }], TIME, undefined),
  restored: counted,
});
const ofServer = (unknown: string): DatabasePair[] =>
  pairServer(
    {
      record: 'server',
      project: 'shop',
      service: 'db',
      product: 'Postgres',
      countedAt: TIME,
      databases: [
        { name: 'shop', tables: [{ name: 'public.orders', rows: 5 }] },
        { name: 'wiki', tables: [], unknown },
      ],
    },
    {
      name: 'db',
      sources: [{ name: 'db', counted, takenAt: undefined, isDump: true }],
      configured: 'shop',
      isExcluded: () => false,
    },
  );

test.for<[string, DatabasePair[], string]>([
  ['a counted database', [withRows(5)], 'pass'],
  ['a table without a number', [withRows(null)], 'unproven'],
  ['a server that timed out', [uncountedInProduction('db', 'it did not answer')], 'unproven'],
  ['one unreadable database of two', ofServer('its tables could not be read'), 'unproven'],
  [
    'a store that is never counted',
    [withRows(5), uncountedInProduction('x', 'pass --count-untested')],
    'pass',
  ],
])('judges %s', async ([, pairs, result]) => {
  const { night } = await openNights();
  expect(await night((past) => judgeDatabases(pairs, {}, past))).toMatchObject({ result });
});
