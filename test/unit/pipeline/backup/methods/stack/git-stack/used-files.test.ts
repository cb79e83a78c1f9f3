import { expect, test } from 'vitest';
import { usedFiles } from '../../../../../../../src/pipeline/backup/methods/stack/git-stack/used-files.ts';

const commit = { compose: ['stack.yml', '../common.yml'], env: '.env', prefix: 'shop/' };

test('lists what the compose files name in the repository, and nothing on nodes', () => {
  const rendered = `
version: "3.8"
services:
  web:
    env_file: [web.env]
    volumes:
      - { type: bind, source: ./shop/html, target: /srv }
      - { type: bind, source: /etc/hosts, target: /hosts }
      - { type: volume, source: data, target: /data }
      - { type: tmpfs, target: /tmp }
configs: { settings: { file: ./shop/settings.json }, old: { external: true } }
secrets: { settings: { file: ./keys/settings } }
`;
  expect(usedFiles(rendered, commit)).toEqual([
    'shop/settings.json',
    'keys/settings',
    'shop/html',
    'shop/stack.yml',
    'common.yml',
    'shop/.env',
    'shop/web.env',
  ]);
});

test('takes the whole repository for used if a service mounts it', () => {
  const rendered = 'services: { web: { volumes: [{ type: bind, source: ., target: /srv }] } }';
  expect(usedFiles(rendered, commit)).toContain('.');
});
