// The structural diff: sets are compared as sets, all other lists in their order.
import { expect, test } from 'vitest';
import { listDifferences, toStableText } from '../../../../src/lab/swarm/differences.ts';

const ORDERED = {
  Command: ['sh', '-c'],
  Args: ['-c', 'jit=off'],
  Test: ['CMD', 'true'],
  Nameservers: ['10.0.0.1', '10.0.0.2'],
  Search: ['a.example.org', 'example.org'],
  Options: ['timeout:1', 'timeout:2'],
  Hosts: ['10.0.0.1 db', '10.0.0.2 db'],
  // The last one wins.
  Env: ['MODE=a', 'MODE=b'],
  'a field of tomorrow': ['first', 'second'],
  Preferences: [{ Spread: { SpreadDescriptor: 'zone' } }, { Spread: { SpreadDescriptor: 'rack' } }],
};
const UNORDERED = {
  Env: ['A=1', 'B=2'],
  Constraints: ['node.role==worker', 'node.labels.zone==a'],
  Aliases: ['www', 'web'],
  Groups: ['1', '2'],
  CapabilityAdd: ['NET_ADMIN', 'SYS_TIME'],
  CapabilityDrop: ['MKNOD', 'SETPCAP'],
  GenericResources: [{ NamedResourceSpec: { Kind: 'gpu', Value: '1' } }, { DiscreteResourceSpec: {} }],
  Platforms: [{ Architecture: 'amd64' }, { Architecture: 'arm64' }],
  Ports: [
    { TargetPort: 80, PublishedPort: 8080 },
    { TargetPort: 81, PublishedPort: 8081 },
  ],
  Mounts: [{ Target: '/a' }, { Target: '/b' }],
  Networks: [{ Target: 'front' }, { Target: 'back' }],
  Secrets: [{ SecretID: 'a' }, { SecretID: 'b' }],
  Configs: [{ ConfigID: 'a' }, { ConfigID: 'b' }],
  Ulimits: [{ Name: 'nofile' }, { Name: 'nproc' }],
};

test.for(Object.entries(ORDERED))('finds another order of %s', ([field, list]) => {
  const [before, after] = [{ Spec: { [field]: list } }, { Spec: { [field]: list.toReversed() } }];
  expect(listDifferences(before, after)).toEqual([expect.stringMatching(`^.Spec.${field}: was .*, is `)]);
  expect(toStableText(before)).not.toBe(toStableText(after));
});

test.for(Object.entries(UNORDERED))(
  'ignores another order of %s, and finds a missing element',
  ([field, list]) => {
    const before = { Spec: { [field]: list } };
    const after = { Spec: { [field]: list.toReversed() } };
    expect(listDifferences(before, after)).toEqual([]);
    expect(toStableText(before)).toBe(toStableText(after));
    expect(listDifferences(before, { Spec: { [field]: list.slice(1) } })).toHaveLength(1);
  },
);

test('shows the part of a long value that differs', () => {
  const list = (end: string): object => ({ Hosts: [...Array(40).fill('unchanged'), end, 'last'] });
  expect(listDifferences(list('before'), list('after'))).toEqual([
    expect.stringMatching(/^\.Hosts: was ….{20,40}"before", "last"\], is ….{20,40}"after", "last"\]$/),
  ]);
});

test('finds another order within an element of a list', () => {
  const [before, after] = [{ Options: [['size', '1m']] }, { Options: [['1m', 'size']] }];
  expect(listDifferences(before, after)).toHaveLength(1);
});

test('shows no value that may be a secret, only which one has changed', () => {
  const spec = (secret: string) => ({
    Labels: { 'traefik.basicauth': `admin:${secret}`, 'com.docker.stack.namespace': 'shop' },
    TaskTemplate: {
      ContainerSpec: {
        Env: ['MODE=fast', `URL=postgres://shop:${secret}@db`],
        Args: ['--port', '--requirepass', secret, `--token=${secret}`],
        Healthcheck: { Test: ['CMD-SHELL', `redis-cli -a ${secret} ping`] },
        Mounts: [
          { Source: 'files', VolumeOptions: { DriverConfig: { Options: { o: `password=${secret}` } } } },
        ],
      },
      LogDriver: { Name: 'splunk', Options: { 'splunk-token': secret, 'max-size': secret.length } },
    },
    Data: Buffer.from(secret).toString('base64'),
  });
  const found = listDifferences(spec('c2VjcmV0='), spec('geheim12')).join('\n');
  expect(found).not.toMatch(/c2VjcmV0|geheim|redis-cli|postgres:/);
  expect(found).not.toContain(Buffer.from('geheim12').toString('base64'));
  expect(found.split('\n')).toEqual([
    '.Labels.traefik.basicauth: was "…", is "… (changed)"',
    '.TaskTemplate.ContainerSpec.Env: the value of "URL" has changed',
    '.TaskTemplate.ContainerSpec.Args: was ["--port", "--requirepass", "…", "--token=…"], is ["--port", "--requirepass", "… (changed)", "--token=… (changed)"]',
    '.TaskTemplate.ContainerSpec.Healthcheck.Test: was ["…", "…"], is ["…", "… (changed)"]',
    expect.stringMatching(/Mounts: was .*Options: \{o: "…"\}.*, is .*Options: \{o: "… \(changed\)"\}/),
    '.TaskTemplate.LogDriver.Options.splunk-token: was "…", is "… (changed)"',
    '.TaskTemplate.LogDriver.Options.max-size: was 9, is 8',
    '.Data: was "…", is "… (changed)"',
  ]);
});

test('names the value that the engine takes where a service has none', () => {
  expect(listDifferences({ Mode: { Replicated: { Replicas: 0 } } }, { Mode: { Replicated: {} } })).toEqual([
    '.Mode.Replicated.Replicas: was 0, is 1',
  ]);
});

test('ignores the order of keys, and treats null like a missing field, but not like an empty one', () => {
  expect(listDifferences({ User: 'a', Dir: 'b' }, { Dir: 'b', User: 'a' })).toEqual([]);
  expect(listDifferences({ User: null }, {})).toEqual([]);
  expect(listDifferences({ Mode: { Global: {} } }, { Mode: {} })).toEqual([
    '.Mode.Global: was {}, is nothing',
  ]);
});

test.for([
  [
    { Env: ['A=tulip', 'B=1'] },
    { Env: ['C=rose', 'B=2'] },
    '.Env: "A" is missing; "C" is new; the value of "B" has changed',
  ],
  [
    { Env: ['A=1', 'B=1', 'C=1', 'D=1', 'E=1', 'F=1', 'G=1'] },
    { Env: [] },
    '.Env: "A" is missing; "B" is missing; "C" is missing; "D" is missing; "E" is missing; and 2 more',
  ],
  [{ Networks: ['back', 'front'] }, { Networks: ['back'] }, '.Networks: "front" is missing'],
  [
    { Secrets: [{ SecretName: 'a' }] },
    { Secrets: [{ SecretName: 'b' }] },
    '.Secrets: "a" is missing; "b" is new',
  ],
  [
    { Networks: [{ Target: 'a', Aliases: ['x'] }, { Target: 'b' }] },
    { Networks: [{ Target: 'a', Aliases: ['y'] }] },
    '.Networks: was [{Aliases: ["x"], Target: "a"}, {Target: "b"}], is [{Aliases: ["y"], Target: "a"}]',
  ],
  [{ Env: ['A=1', 'A=2'] }, { Env: ['A=1'] }, '.Env: was ["A=…", "A=…"], is ["A=…"]'],
] as const)(
  'names the items of a list that differ, if their names say it all: %j',
  ([before, after, text]) => {
    expect(listDifferences(before, after)).toEqual([text]);
  },
);
