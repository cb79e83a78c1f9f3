// Which of production's mounts a restore is compared with.
import { expect, test } from 'vitest';
import type { Manifest } from '../../../../../src/pipeline/verify/production/manifest/format.ts';
import { matchMounts, type Restore } from '../../../../../src/pipeline/verify/production/mounts.ts';
import { findTargets } from '../../../../../src/project/drill-file/targets.ts';
import { readFiles } from '../../../project/compose/files.ts';

const SHOP = `
services:
  web: { image: web, volumes: ["uploads:/uploads", "themes:/themes"] }
volumes: { uploads: {}, themes: {} }
`;

test('`restore --only` is not compared with the mounts that it left alone', async () => {
  const stack = await readFiles({ 'shop.yml': SHOP });
  const web = { project: stack.name, service: 'web' };
  const mounts = ['uploads', 'themes'].map((name) => ({
    kind: 'volume',
    source: `${stack.name}_${name}`,
    uses: [{ ...web, path: `/${name}` }],
  }));
  const manifest = { services: [web], servers: [], mounts, sqlite: [] } as unknown as Manifest;
  const restore = { uploads: { files: '/uploads' } };
  const targets = findTargets({ restore, from: { directory: '/backup' } }, [stack]);
  const comparedIf = (isPartial: boolean): string[] =>
    matchMounts([manifest], {
      asked: { stacks: [stack], leftOut: new Set() },
      drill: { restore },
      targets,
      found: { stored: targets.map((target) => ({ target })) },
      isPartial,
    } as unknown as Restore).map(({ name }) => name);
  expect(comparedIf(true)).toEqual(['uploads']);
  expect(comparedIf(false)).toEqual(['uploads', 'themes']);
});

test('a name or a variable makes no sidecar, whose mounts would not be compared', async () => {
  const stack = await readFiles({
    'shop.yml': `
services:
  web: { image: web, environment: { RESTIC_REPOSITORY: /nas }, volumes: ["web:/data"] }
  backup-portal: { image: portal, volumes: ["backup-portal:/data"] }
  nightly: { image: restic/restic, volumes: ["nightly:/data"] }
volumes: { web: {}, backup-portal: {}, nightly: {} }
`,
  });
  const services = stack.services.map(({ name }) => ({ project: stack.name, service: name }));
  const mounts = services.map((one) => ({
    kind: 'volume',
    source: `${stack.name}_${one.service}`,
    uses: [{ ...one, path: '/data' }],
  }));
  const compared = matchMounts([{ services, servers: [], mounts, sqlite: [] } as unknown as Manifest], {
    asked: { stacks: [stack], leftOut: new Set() },
    drill: { restore: {} },
    targets: [],
    found: { stored: [] },
  } as unknown as Restore);
  expect(compared.map(({ name }) => name)).toEqual(['web', 'backup-portal']);
});
