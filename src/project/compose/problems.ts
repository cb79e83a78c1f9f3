// What `docker stack deploy` refuses, ignores or changes in the files of a stack.
import { formatPath } from '../../support/schema-issues.ts';
import type { ServiceFacts, StackFacts } from './facts.ts';
import type { ComposeFile, Notes, Path } from './load-compose-files.ts';
import { fieldsOf, isFields, listOf, textOf } from './raw.ts';

const TOP = words('version services networks volumes secrets configs');
/** See `UnsupportedProperties` in docker/cli, without those that make no difference to a user. */
const IGNORED = words(
  'build cgroup_parent cgroupns_mode devices domainname external_links ipc links mac_address network_mode pid privileged security_opt shm_size userns_mode',
);
const SERVICE = new Set([
  ...IGNORED,
  ...words(`cap_add cap_drop command configs container_name credential_spec depends_on deploy dns dns_search entrypoint env_file environment
    expose extra_hosts healthcheck hostname image init isolation labels logging networks oom_score_adj ports read_only restart secrets
    stdin_open stop_grace_period stop_signal sysctls tmpfs tty ulimits user volumes working_dir`),
]);

/** Reports fields and forms that only Docker Compose knows. */
export function checkSyntax(file: ComposeFile): void {
  const { notes } = file;
  const refuse = (path: Path, reason: string, suitsCompose = true): void => {
    notes.refused(`${formatPath(path)}: ${reason}`, file.positionOf(path), { suitsCompose });
  };
  if (file.raw.version !== undefined && typeof file.raw.version !== 'string')
    refuse(['version'], 'write it in quotes', false);
  if (/^[12](?:\.|$)/.test(textOf(file.raw.version)))
    refuse(['version'], 'Docker Swarm reads version 3 only');
  for (const key of unknownKeys(file.raw, TOP)) refuse([key], 'only Docker Compose supports this field');
  for (const [name, service] of Object.entries(fieldsOf(file.raw.services))) {
    const path: Path = ['services', name];
    if (!isFields(service)) refuse(path, 'expected a mapping', false);
    for (const key of unknownKeys(service, SERVICE))
      refuse([...path, key], 'only Docker Compose supports this field');
    for (const [field, reason] of composeForms(fieldsOf(service))) refuse([...path, ...field], reason);
    const filled = fieldsOf(fieldsOf(file.content.services)[name]);
    for (const [field, reason] of wrongValues(filled)) refuse([...path, ...field], reason, false);
    const ignored = Object.keys(fieldsOf(service)).filter((key) => IGNORED.has(key));
    if (ignored.length > 0)
      notes.surprise(
        `service ${name}: Swarm ignores the ${ignored.length === 1 ? 'field' : 'fields'} \`${ignored.join('`, `')}\``,
        file.positionOf([...path, ignored[0] ?? '']),
        { suitsCompose: true },
      );
  }
}

/** Docker merges only files of one version. */
export function checkVersions(files: readonly ComposeFile[]): void {
  const versionOf = ({ content }: ComposeFile): string =>
    textOf(content.version).replace(/^3$/, '') || 'none';
  const [first = ''] = files.map(versionOf);
  const other = files.find((file) => versionOf(file) !== first);
  other?.notes.refused(
    `version: ${versionOf(other)}, but ${first} in the first file: use the same version in both`,
    other.positionOf(['version']),
  );
}

/** Yields each value in a form that only Compose accepts, with what Docker expects. */
function* composeForms(service: Readonly<Record<string, unknown>>): Generator<[Path, string]> {
  if (isFields(service.depends_on)) yield [['depends_on'], 'expected a list of services'];
  for (const [name, value] of Object.entries(fieldsOf(service.environment)))
    if (typeof value === 'boolean') yield [['environment', name], 'write true and false in quotes'];
  for (const [index, value] of listOf(service.env_file).entries())
    if (isFields(value)) yield [['env_file', index], 'expected the path of a file'];
  for (const [index, port] of listOf(service.ports).entries())
    if (/^\d+$/.test(String(fieldsOf(port).published)) && typeof fieldsOf(port).published === 'string')
      yield [['ports', index, 'published'], 'write the number without quotes'];
}

const LISTS = words(
  'cap_add cap_drop depends_on devices dns dns_search env_file environment expose external_links extra_hosts labels links networks ports security_opt sysctls tmpfs volumes',
);
const DURATIONS = /^(?:interval|timeout|start_period|stop_grace_period|delay|monitor|window)$/;
const DURATION = /^(?:0|(?:\d+(?:\.\d*)?|\.\d+)(?:ns|us|µs|ms|s|m|h))+$/;

/** Yields each value that Docker's schema refuses, with variables filled in. */
function* wrongValues(service: unknown, path: Path = []): Generator<[Path, string]> {
  for (const [key, value] of Object.entries(fieldsOf(service))) {
    const below = [...path, key];
    const isOfService = path.length === 0 || path[0] === 'deploy' || path[0] === 'healthcheck';
    if (!isOfService) return;
    const list = LISTS.has(key) ? listOf(value).map((one) => JSON.stringify(one)) : [];
    const twice = list.findIndex((one, index) => list.indexOf(one) < index);
    if (twice >= 0) yield [[...below, twice], 'duplicate list item: remove it'];
    if (/^(?:command|entrypoint)$/.test(key) && typeof value === 'string' && hasOpenQuote(value))
      yield [below, 'a quote is not closed: close it, or use the list form'];
    if (DURATIONS.test(key) && !isFields(value) && !DURATION.test(typeof value === 'string' ? value : ''))
      yield [below, 'expected a duration with a unit, like 30s'];
    if (!LISTS.has(key)) yield* wrongValues(value, below);
  }
}

/** As github.com/google/shlex, with which Docker splits a command. */
const hasOpenQuote = (text: string): boolean =>
  /['"]/.test(text.replaceAll(/\\[^]|'[^']*'|"(?:\\[^]|[^"\\])*"|(?<!\S)#.*/g, ''));

const unknownKeys = (value: unknown, known: ReadonlySet<string>): string[] =>
  Object.keys(fieldsOf(value)).filter((key) => !known.has(key) && !key.startsWith('x-'));

function words(text: string): ReadonlySet<string> {
  return new Set(text.split(/\s+/));
}

type Objects = Pick<StackFacts, 'volumes' | 'networks' | 'secrets' | 'configs'>;

const CREDENTIAL =
  /^(?:POSTGRES|MYSQL|MARIADB|MONGO_INITDB)_(?!RANDOM)\w*(?:PASSWORD|USER|USERNAME|DATABASE|DB)$/;

/** Reports what the service uses and no file defines, and text where a value was meant. */
export function checkReferences(service: ServiceFacts, objects: Objects, notes: Notes): void {
  const volumes = service.mounts.filter(({ kind }) => kind === 'volume').map(({ source }) => source);
  for (const [section, names] of Object.entries({ ...service, volumes }).filter(([key]) => key in objects)) {
    const defined = objects[section as keyof Objects].map(({ name }) => name);
    for (const name of names as readonly string[]) {
      if (defined.includes(name)) continue;
      const known = defined.length > 0 ? ` (defined there: ${defined.join(', ')})` : '';
      notes.refused(
        `service ${service.name}: "${name}" is not defined in the top-level section \`${section}\`${known}`,
        service.position,
      );
    }
  }
  const literal = Object.entries(service.environment).filter(
    ([variable, value]) => CREDENTIAL.test(variable) && value.startsWith('/run/secrets/'),
  );
  for (const [variable, value] of service.database ? literal : [])
    notes.surprise(
      `service ${service.name}: ${variable} is the text ${value}, not the contents of that file: only ${variable}_FILE reads it`,
      service.position,
    );
  if (service.image === '' || service.image.endsWith(':'))
    notes.refused(
      `service ${service.name}: ${service.image === '' ? 'it has' : `${service.image} is`} no image`,
      service.position,
    );
}
