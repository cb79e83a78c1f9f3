// Turns the entries of a mount into items, with a text for each aspect that an entry has.
import type { Item, ItemAspect } from '../../../../model/item.ts';
import { type Entry, nameOf, sortKey } from './entry.ts';
import type { FileManifest } from './manifest.ts';

export async function* itemsOf(entries: AsyncIterable<Entry>): AsyncGenerator<Item[]> {
  const { batches } = entries as Partial<FileManifest>;
  if (batches) for await (const batch of batches()) yield batch.map(toItem);
  else for await (const entry of entries) yield [toItem(entry)];
}

const TYPES: Readonly<Record<string, readonly [name: string, presence: ItemAspect]>> = {
  '-': ['file', 'content'],
  d: ['directory', 'directories'],
  l: ['symbolic link', 'symbolic links'],
  p: ['FIFO', 'FIFOs'],
  s: ['socket', 'sockets'],
  b: ['block device', 'devices'],
  c: ['character device', 'devices'],
};

type Aspects = Partial<Record<ItemAspect, string>>;

function toItem(entry: Entry): Item {
  const { path, type, mode, owner, mtime, role, links, first, flags, attributes } = entry;
  const [called = type, usual = 'content'] = TYPES[type] ?? [];
  const presence = role === 'auxiliary' ? 'database files' : usual;
  const aspects: Aspects = { type: called, [presence]: valueOf(entry), owner };
  if (role === 'database')
    Object.assign(aspects, { content: 'a database', 'database files': valueOf(entry) });
  if (type !== 'l') aspects.mode = `0${mode.slice(1)}`;
  if (type === '-' || type === 'd') aspects.access = `${owner.replace(':', ' ')} ${Number.parseInt(mode, 8)}`;
  if (!mode.startsWith('0')) aspects['set-uid bits'] = `${mode[0]}000`;
  if (links !== undefined)
    aspects['hard links'] = first === undefined ? `${links}` : `${links} (first ${nameOf(first)})`;
  if (attributes) addAttributes(aspects, attributes);
  // Only a privileged process may set `i` and `a`.
  if (flags)
    addAny(aspects, {
      'file flags': flags.replaceAll(/[ia]/g, ''),
      'immutable files': flags.replaceAll(/[^ia]/g, ''),
    });
  if (entry.sparse) aspects['sparse files'] = 'true';
  aspects.mtime = aspects['mtime below a second'] = mtime;
  // Not ctime: a job changes it by creating hard links, and an entrypoint by running chown.
  return {
    kind: type === 'd' ? 'directory' : 'file',
    key: sortKey(entry),
    name: path,
    presence,
    aspects,
    version: mtime,
  };
}

export const isEmptyFile = (item: Item | undefined): boolean =>
  item?.aspects.content?.startsWith('0 bytes ') === true;

function valueOf({ type, size, sha256, target = '', device }: Entry): string {
  if (sha256 !== undefined) return `${size} bytes with SHA-256 ${sha256}`;
  return type === 'l' ? nameOf(target) : (device ?? 'there');
}

function addAttributes(aspects: Aspects, all: Readonly<Record<string, string>>): void {
  const list = (pattern: RegExp): string[] =>
    Object.keys(all).flatMap((name) => (pattern.test(name) ? `${name} (${all[name]})` : []));
  addAny(aspects, {
    'extended attributes': list(/^(?!system\.posix_acl_|security\.capability$)/).join(', '),
    'user attributes': list(/^user\./).join('\n'),
    'file capabilities': list(/^security\.capability$/).join(', '),
    ACLs: list(/^system\.posix_acl_/).join(', '),
  });
}

function addAny(aspects: Aspects, more: Aspects): void {
  Object.assign(aspects, Object.fromEntries(Object.entries(more).filter(([, value]) => value !== '')));
}
