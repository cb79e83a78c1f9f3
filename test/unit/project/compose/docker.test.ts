// The reader against Docker's own: `docker stack config` needs no engine.
import { spawnSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import type { ServiceFacts } from '../../../../src/project/compose/facts.ts';
import { readStack } from '../../../../src/project/compose/read-stack.ts';
import { composePaths, withFiles } from './files.ts';
import { needs } from '../../../support/needs.ts';

const ENV = { SET: 'value', EMPTY: '', HOME: '/home/user' };
const docker = (args: readonly string[]): { readonly status: number | null; readonly stdout: string } =>
  spawnSync('docker', args, { encoding: 'utf8', env: { ...ENV, PATH: process.env.PATH } });
const hasDocker = docker(['stack', 'config', '--help']).status === 0;

const web = (fields: string): string => `services: { web: { image: web, ${fields} } }`;
const ENV_FILE = { 'web.env': 'A=file\nB="quoted"\nSET\nSET2\nEMPTY=\nC=\n' };

/** Each is one compose file, or several that are merged. */
const SAMPLES: Readonly<Record<string, readonly string[]>> = {
  'all forms of variables': [
    web(
      'environment: { A: "$SET ${SET} $$SET ${NO} ${NO:-a:-b} ${NO-c} ${EMPTY:-d} ${EMPTY-e} ${SET:?f} $NO-g" }',
    ),
  ],
  'a variable in a default': [web('environment: { A: "${NO:-${SET}}" }')],
  'a hyphen in the message of a required variable': [web('environment: { A: "${SET:?must-be-set}" }')],
  'a required variable that is missing': [web('environment: { A: "${NO:?say it}" }')],
  'a required variable that is empty': [web('environment: { A: "${EMPTY:?say it}", B: "${EMPTY?fine}" }')],
  'a form of Compose': [web('environment: { A: "${SET:+x}" }')],
  'a single $ at the end': [web('environment: { A: "${SET} $(date)" }')],
  'a single $ in front of a variable': [web('environment: { A: "$(date) ${SET}" }')],
  'environment as a list': [web('environment: ["A=b=c", SET, NO, "D=", "EMPTY=", "E:f"]')],
  'environment as a mapping': [web('environment: { A: 1, SET: , NO: , EMPTY: "", B: 1.50 }')],
  'a truth value in the environment': [web('environment: { A: true }')],
  'env files and environment': [web('env_file: web.env, environment: { A: own }')],
  'an env file that is missing': [web('env_file: [gone.env]')],
  'short volumes': [
    web(
      'volumes: ["data:/a", "./b:/b:ro", "~/c:/c", "/d", "v:/e", "data:/f:nocopy,ro", "../g:/g:rw,z", "C:/h:/h"]',
    ),
  ],
  'long volumes': [
    web(
      'volumes: [{ type: bind, source: ./a, target: /a, read_only: true }, { type: volume, target: /b }, { type: tmpfs, target: /c }]',
    ),
  ],
  'an empty source of a volume': [web('volumes: ["${NO}:/a"]')],
  'short ports': [
    web(
      'ports: [80, "81:82", "53:53/udp", "90-92:93-95", "8000-8002:96", "127.0.0.1:97:98", "99-100", ":101"]',
    ),
  ],
  'ranges of ports that differ': [web('ports: ["90-92:93-94"]')],
  'long ports': [web('ports: [{ target: 80, published: 81, mode: host, protocol: udp }, { target: 82 }]')],
  'a number of a port in quotes': [web('ports: [{ target: 80, published: "81" }]')],
  'a port that is none': [web('ports: ["http"]')],
  'dependencies with conditions': [web('depends_on: { db: { condition: service_healthy } }')],
  'a field of Compose': [web('pull_policy: always')],
  'an old field': [web('mem_limit: 1g')],
  'a field for tools': [`x-web: 1\n${web('x-team: shop')}`],
  'a name for the project': [`name: shop\n${web('')}`],
  'a version without quotes': [`version: 3.8\n${web('')}`],
  'a version of Compose': [`version: "2.4"\n${web('')}`],
  'a service without fields': ['services: { web: }'],
  'merge keys': [
    'x-a: &a { environment: { A: a }, user: me }\nservices:\n  web: { <<: *a, image: web }\n  b: { <<: [*a], image: b }',
  ],
  'several files': [
    web(
      'environment: { A: a, B: b }, ports: ["53:53", "53:53/udp", "80:80"], volumes: ["a:/a:ro", "b:/b"], deploy: { replicas: 2, placement: { constraints: [a == b] } }',
    ),
    web(
      'environment: { A: "", B: c, D: "" }, ports: ["80:81"], volumes: ["c:/a"], deploy: { replicas: 0, placement: { constraints: [c == d] } }',
    ),
    'services: { web: { env_file: web.env }, db: { image: db } }',
  ],
  'several files with other versions': [`version: "3.8"\n${web('')}`, `version: "3.9"\n${web('')}`],
};

interface DockerService {
  readonly image: string;
  readonly environment?: Readonly<Record<string, string | null>>;
  readonly volumes?: readonly { type: string; source?: string; target: string; read_only?: boolean }[];
  readonly ports?: readonly { target: number; published?: number; protocol?: string; mode?: string }[];
  readonly deploy?: { replicas?: number; placement?: { constraints?: readonly string[] } };
}

const inOrder = (entries: readonly string[]): string[] => entries.toSorted((a, b) => a.localeCompare(b));

const asDocker = (service: DockerService): unknown => ({
  image: service.image,
  environment: Object.fromEntries(
    Object.entries(service.environment ?? {}).filter(([, value]) => value !== null),
  ),
  volumes: inOrder(
    (service.volumes ?? []).map((one) =>
      [one.type, one.source ?? '', one.target, one.read_only ?? false].join(' '),
    ),
  ),
  ports: inOrder(
    (service.ports ?? []).map((one) =>
      [one.published ?? '', one.target, one.protocol ?? 'tcp', one.mode ?? 'ingress'].join(' '),
    ),
  ),
  replicas: service.deploy?.replicas ?? 1,
  constraints: service.deploy?.placement?.constraints ?? [],
});

const asRead = (service: ServiceFacts): unknown => ({
  image: service.image,
  environment: service.environment,
  volumes: inOrder(
    service.mounts.map((one) =>
      [one.kind === 'anonymous' ? 'volume' : one.kind, one.source, one.target, one.readOnly].join(' '),
    ),
  ),
  ports: inOrder(
    service.ports.map((one) => [one.published ?? '', one.target, one.protocol, one.mode].join(' ')),
  ),
  replicas: service.replicas,
  constraints: service.constraints,
});

describe(`as \`docker stack config\``, needs({ '`docker stack config`': hasDocker }), () => {
  test.each(Object.entries(SAMPLES))('reads %s', async (_, texts) => {
    const files = { ...ENV_FILE, ...Object.fromEntries(texts.map((text, index) => [`${index}.yml`, text])) };
    await withFiles(files, async (directory) => {
      const paths = composePaths(files, directory);
      const { status, stdout } = docker(['stack', 'config', ...paths.flatMap((path) => ['-c', path])]);
      const { services, problems } = await readStack('shop', paths, ENV);
      const refusals = problems.filter(
        ({ isFatal, reason }) => isFatal && !reason.includes('top-level section `volumes`'),
      );
      expect(refusals.length > 0, refusals[0]?.reason ?? 'nothing refused').toBe(status !== 0);
      if (status !== 0) return;
      const expected = (parse(stdout) as { services: Readonly<Record<string, DockerService>> }).services;
      expect(Object.fromEntries(services.map((service) => [service.name, asRead(service)]))).toEqual(
        Object.fromEntries(Object.entries(expected).map(([name, service]) => [name, asDocker(service)])),
      );
    });
  });
});
