// Reads the entries of `volumes` and `ports` of a service, in their short and long forms.
import { homedir } from 'node:os';
import { isAbsolute, resolve } from 'node:path';
import type { MountFacts, PortFacts } from './facts.ts';
import { type Fields, fieldsOf, isFields, textOf } from './raw.ts';

const KINDS: Readonly<Record<string, MountFacts['kind']>> = {
  '': 'volume',
  volume: 'volume',
  cluster: 'volume',
  bind: 'bind',
  tmpfs: 'tmpfs',
};

/** @param folder that relative paths start from @returns a sentence if Docker refuses the entry */
export function readMount(
  entry: unknown,
  folder: string,
  env: Readonly<Record<string, string>>,
): MountFacts | string {
  const mount = isFields(entry) ? readLongMount(fieldsOf(entry)) : readShortMount(textOf(entry));
  if (typeof mount === 'string') return mount;
  if (mount.kind === 'volume' && mount.source === '') return { ...mount, kind: 'anonymous' };
  if (mount.kind !== 'bind') return mount;
  if (mount.source === '') return 'a bind mount needs a source';
  const source = mount.source.replace(/^~/, env.HOME ?? homedir());
  return { ...mount, source: isAbsolute(source) || WINDOWS.test(source) ? source : resolve(folder, source) };
}

function readLongMount(entry: Fields): MountFacts {
  const type = textOf(entry.type);
  const source = textOf(entry.source);
  return {
    kind: KINDS[type] ?? 'other',
    // `group:fast` is any volume of that group: it has no name of its own.
    source: type === 'cluster' && source.startsWith('group:') ? '' : source,
    target: textOf(entry.target),
    readOnly: entry.read_only === true || entry.read_only === 'true',
    ...(type === 'cluster' && { isOfCluster: true }),
  };
}

const WINDOWS = /^(?:[a-z]:|\\\\)/i;

/** Reads `source:target:options`. One letter in front of a colon is a Windows drive for Docker, not a volume. */
function readShortMount(spec: string): MountFacts | string {
  const parts = spec.length <= 2 ? [spec] : spec.split(/(?<!(?:^|:)[a-z]):/i);
  if (parts.length > 3 || parts.includes('')) return `${JSON.stringify(spec)} is not a valid volume`;
  const [source = '', target, options = ''] = parts;
  if (target === undefined) return { kind: 'volume', source: '', target: source, readOnly: false };
  const isPath = /^[./~]/.test(source) || WINDOWS.test(source);
  const readOnly = options.split(',').findLast((option) => option === 'ro' || option === 'rw') === 'ro';
  return { kind: isPath ? 'bind' : 'volume', source, target, readOnly };
}

/** @returns a port for each one of a range, or a sentence if Docker refuses the entry */
export function readPorts(entry: unknown): readonly PortFacts[] | string {
  if (isFields(entry)) return [readLongPort(fieldsOf(entry))];
  const spec = textOf(entry);
  const [address, protocol = 'tcp'] = spec.split('/');
  const parts = (address ?? '').replace(/^\[.*\]:|^\d+(?:\.\d+){3}:/, '').split(':');
  const targets = rangeOf(parts.at(-1) ?? '');
  const published = parts.length > 1 ? rangeOf(parts.at(-2) ?? '') : [];
  const isPort = targets.length > 0 && parts.length <= 2 && /^(?:tcp|udp|sctp)$/i.test(protocol);
  if (!isPort || (targets.length > 1 && published.length > 0 && published.length !== targets.length))
    return `${JSON.stringify(spec)} is not a valid port`;
  const create = (target: number, port: number | undefined): PortFacts => ({
    target,
    published: port,
    protocol: protocol.toLowerCase() as PortFacts['protocol'],
    mode: 'ingress',
  });
  const [first = 0] = targets;
  // A range for one port of the container publishes all of it.
  if (targets.length === 1 && published.length > 1) return published.map((port) => create(first, port));
  return targets.map((target, index) => create(target, published[index]));
}

const readLongPort = (entry: Fields): PortFacts => ({
  target: Number(entry.target),
  published: Number(entry.published) || undefined,
  protocol: (textOf(entry.protocol) || 'tcp') as PortFacts['protocol'],
  mode: entry.mode === 'host' ? 'host' : 'ingress',
});

/** Empty for anything but a port or a range. */
function rangeOf(text: string): readonly number[] {
  const match = /^(\d+)(?:-(\d+))?$/.exec(text);
  if (!match) return [];
  const first = Number(match[1]);
  const last = Number(match[2] ?? first);
  return last < first || last > 65_535
    ? []
    : Array.from({ length: last - first + 1 }, (_, index) => first + index);
}
