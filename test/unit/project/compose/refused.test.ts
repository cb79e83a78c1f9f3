// Values that Docker's schema refuses, and variables without a value.
import { expect, test } from 'vitest';
import { readFiles, reasonsOf } from './files.ts';

const refusalsOf = async (service: string) =>
  reasonsOf(await readFiles({ 'shop.yml': `services: { web: { image: web, ${service} } }` }));

test.for([
  ['deploy: { labels: [a=1, b=2, a=1] }', 'services.web.deploy.labels[2]: duplicate list item: remove it'],
  ['ports: ["80:80", "80:80"]', 'services.web.ports[1]: duplicate list item: remove it'],
  [
    `command: "sh -c \\"it's on"`,
    'services.web.command: a quote is not closed: close it, or use the list form',
  ],
  [
    'healthcheck: { interval: 30 }',
    'services.web.healthcheck.interval: expected a duration with a unit, like 30s',
  ],
  ['stop_grace_period: "5"', 'services.web.stop_grace_period: expected a duration with a unit, like 30s'],
] as const)('refuses %s', async ([service, reason]) => {
  expect(await refusalsOf(service)).toEqual([reason]);
});

test.for([
  'deploy: { labels: [a=1, a=2], update_config: { delay: 1m30s, monitor: 0s } }',
  `command: "sh -c \\"it's on\\" # isn't"`,
  'command: ["it\'s", "it\'s"], environment: { interval: "30" }',
])('accepts %s', async (service) => {
  expect(await refusalsOf(service)).toEqual([]);
});

test('names variables without a value once, and not each refusal that follows from them', async () => {
  const text = `services:
  web: { image: "web:\${TAG}", ports: ["\${PORT}:80"], volumes: ["\${DATA}:/data"], stdin: true }`;
  expect(reasonsOf(await readFiles({ 'shop.yml': text }))).toEqual([
    'TAG, PORT, DATA: no value, and Docker refuses the stack without them',
    'services.web.stdin: only Docker Compose supports this field',
  ]);
  expect(reasonsOf(await readFiles({ 'shop.yml': text }, { TAG: '1', PORT: '1', DATA: '/d' }))).toHaveLength(
    1,
  );
});
