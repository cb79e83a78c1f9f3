// Node images by engine version: which one a node gets, and what is said when there is none.
import { expect, test } from 'vitest';
import {
  nodeImage,
  nodeRecipe,
  nodeRecipeOf,
  nodeRole,
  requireEngineVersion,
} from '../../../../src/lab/image/engine-versions.ts';
import { isEngineVersion, ENGINE_VERSIONS } from '../../../../src/support/engine-version.ts';
import { recipeKey } from '../../../../src/lab/image/debian.ts';
import type { LabFacts } from '../../../../src/lab/lab.ts';

const image = (role: string) => ({
  role,
  reference: `image-of-${role}`,
  digest: '',
  source: '',
  origin: 'debian' as const,
});
const lab: LabFacts = {
  host: '',
  kind: 'embedded',
  description: '',
  images: [image('node'), image('node-28.5')],
  template: '',
  missingEngines: [{ version: '20.10', reason: 'no registry' }],
};

test("takes the lab's own image unless a version is asked for", () => {
  expect(nodeImage(lab)).toBe('image-of-node');
  expect(nodeImage(lab, '28.5')).toBe('image-of-node-28.5');
});

test('blames the lab for an image that could not be prepared, and the plan for one that it does not name', () => {
  expect(() => nodeImage(lab, '20.10')).toThrow(
    expect.objectContaining({
      blame: 'lab',
      message:
        'the image for lab nodes with Docker 20.10 could not be built from Debian packages: no registry',
    }),
  );
  expect(() => nodeImage(lab, '26.1')).toThrow(
    expect.objectContaining({ blame: 'usage', hint: expect.stringContaining('otherEngineVersions') }),
  );
});

test.each([
  ['20.10', '20.10.24+dfsg1', true],
  ['26.1', '26.1.5', true],
  ['28.5', '28.5.2', true],
  ['28.5', '28.50.1', false],
  ['20.10', '26.1.5', false],
  ['29', '29.1.3', true],
  ['29.1.3', '29.1.3', true],
  ['26.1.5', '26.1.5+dfsg1', true],
  ['29.1.3', '29.1.30', false],
] as const)('of a node that should have %s, %s is accepted: %s', (expected, actual, accepted) => {
  const check = (): void => requireEngineVersion('manager-1', expected, actual);
  if (accepted) expect(check).not.toThrow();
  else
    expect(check).toThrow(
      `the node manager-1 should run Docker ${expected}, but its image contains Docker ${actual}`,
    );
});

test('accepts one to three numbers as a version, and nothing else', () => {
  const versions = ['29', '29.1', '29.1.3', '19.03', ...ENGINE_VERSIONS];
  const nonsense = ['', '2', '290', '29.', 'v29', '29-dind', '29.1.3.4', '29\n', 'latest', '29@sha256:a'];
  expect([...versions, ...nonsense].filter(isEngineVersion)).toEqual(versions);
});

test('has a separate image for each version, pinned by digest, and builds the default one only once', () => {
  const recipes = ENGINE_VERSIONS.map(nodeRecipeOf);
  expect(new Set(recipes.map(recipeKey)).size).toBe(ENGINE_VERSIONS.length);
  for (const { registry } of recipes) expect(registry).toMatch(/^docker:[\d.]+-dind@sha256:[0-9a-f]{64}$/);
  expect(recipes.map(recipeKey)).toContain(recipeKey(nodeRecipe));
  expect(ENGINE_VERSIONS.map(nodeRole)).not.toContain(nodeRecipe.role);
});
