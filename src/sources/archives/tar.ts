// Asks GNU tar what is in an archive, and for one file of it. Here, a name is as in the archive, with a character for each byte.
import type { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { finding } from '../../support/errors.ts';
import { streamProgram } from '../../support/program/command.ts';
import { gnuTar, AS_THEY_WERE, listOfNames, onlyListed } from '../gnu-tar.ts';
import { readMode } from '../listing.ts';
import { withList } from '../part.ts';
import type { Packed, Selection, StoredFile } from '../store.ts';
import { linesOf } from '../tool.ts';

const run = (tar: Readable, ...args: string[]): Readable =>
  streamProgram(gnuTar(), ['--file=-', ...args], { input: tar, env: { LC_ALL: 'C', TZ: 'UTC' } });

const NAME = String.raw`"((?:[^"\\]|\\.)*)"`;
/** tar leaves out the zeros at the end of a time, and fills up with spaces. */
const LINE = new RegExp(
  String.raw`^([-Cdhlbcp]\S{9})\S* +(\d+)\/(\d+) +([\d,]+) (\S+) ([\d:.]+) +${NAME}(?: link to ${NAME})?`,
);

export const UNPACK_CHAIN =
  'swarm-drill cannot combine incremental archives by itself. In the drill file, set `from.fetch` to a command that unpacks the last full archive and each later one, oldest first, with `tar --incremental`. If the archives are remote, the command must also download them. Set `from.directory` to the directory with the unpacked files.';

/** @throws a finding if there is no file in it, or only what changed since another archive */
export async function listTar(tar: Readable): Promise<StoredFile[]> {
  const more = ['--incremental', '--numeric-owner', '--full-time', '--quoting-style=c'];
  const files = new Map<string, StoredFile>();
  const copies = new Map<string, number>();
  for await (const line of linesOf(run(tar, '--list', '--verbose', '--verbose', ...more))) {
    if (line.startsWith('N '))
      throw finding(`is incremental and lacks unchanged files such as ${line.slice(2)}`, {
        code: 'archive-incomplete',
        hint: UNPACK_CHAIN,
      });
    const [, mode, uid, gid, size, day, time, quoted = '', link] = LINE.exec(line) ?? [];
    if (mode === undefined) continue;
    const name = unquote(quoted);
    const copy = (copies.get(name) ?? 0) + 1;
    copies.set(name, copy);
    const other = link === undefined ? undefined : files.get(pathOf(unquote(link)));
    // A hard link to a symlink is a symlink, too.
    const kind = { ...readMode(mode), ...(other?.type === 'symlink' && { type: other.type }) };
    files.set(pathOf(name), {
      path: Buffer.from(pathOf(name), 'latin1').toString(),
      uid: Number(uid),
      gid: Number(gid),
      ...kind,
      bytes: kind.type === 'file' ? (other?.bytes ?? Number(size)) : 0,
      changedAt: Date.parse(`${day}T${time}Z`),
      name,
      copy: other?.copy ?? copy,
      source: other && (other.source ?? other.name),
    });
  }
  if (![...files.values()].some(({ type }) => type === 'file'))
    throw finding('contains no files', { code: 'archive-empty' });
  return [...files.values()];
}

/** `tar --append` writes a file again: the last copy counts. */
export const readFromTar = (tar: Readable, { name = '', source = name, copy = 1 }: StoredFile): Readable =>
  run(tar, '--extract', '--to-stdout', `--occurrence=${copy}`, '--', quote(source));

/** Unpacks only these members into the folder. @param names as in the archive */
export const extractMembers = (tar: Readable, names: readonly string[], folder: string): Promise<void> =>
  withList(listOfNames(names), (list) =>
    finished(
      run(
        tar,
        '--extract',
        `--directory=${folder}`,
        '--same-permissions',
        ...AS_THEY_WERE,
        ...onlyListed(list),
      ).resume(),
    ),
  );

/** A file with two names has its contents under the first. */
export const membersOf = ({ directory, files }: Selection): string[] => [
  ...new Set(
    [directory, ...files].flatMap(({ name = [], source = [], isImplied }) =>
      isImplied ? [] : [source, name].flat(),
    ),
  ),
];

/** Returns what to unpack for a directory: also a file outside of it that has another name inside. */
export function packedIn(directory: string, files: Iterable<StoredFile>): Packed {
  const root = Buffer.from(directory).toString('latin1').slice(1);
  const isInside = (name: string): boolean => `${pathOf(name)}/`.startsWith(root && `/${root}/`);
  const members = new Set<string>();
  for (const { name = '', source = '' } of files) {
    if (!isInside(name)) continue;
    members.add((/^(?:\.?\/)*/.exec(name)?.[0] ?? '') + root);
    if (source !== '' && !isInside(source)) members.add(source);
  }
  return { root: directory.slice(1) || '.', members: root === '' ? [] : [...members].map(quote) };
}

/** Without the `./` or `/` in front, and the `/` after a directory. */
const pathOf = (name: string): string => `/${name.replace(/^(?:\.?\/)+|^\.$/, '').replace(/\/+$/, '')}`;

const unquote = (text: string): string =>
  text.replaceAll(/\\(\d{3}|.)/g, (_, code: string) =>
    code.length === 3
      ? String.fromCharCode(Number.parseInt(code, 8))
      : ('\x07\b\f\n\r\t\v'['abfnrtv'.indexOf(code)] ?? code),
  );
/** tar reads such names of its arguments, too. */
const quote = (name: string): string =>
  name.replaceAll(/[^\w./-]/g, (letter) => `\\${letter.charCodeAt(0).toString(8).padStart(3, '0')}`);
