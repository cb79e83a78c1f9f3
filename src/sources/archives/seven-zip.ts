// Asks 7-Zip for the contents of a zip or 7z file, and for the list of a 7z file. It only prints: no name in an archive becomes a path of this machine.
import { Readable } from 'node:stream';
import { finding, usage, DrillError } from '../../support/errors.ts';
import { runProgram, streamProgram } from '../../support/program/command.ts';
import { readMode } from '../listing.ts';
import type { StoredFile } from '../store.ts';
import { linesOf } from '../tool.ts';

/** `path` is as the archive has it. A link has its target as contents, and so has `bytes`. */
export type ZipEntry = Pick<StoredFile, 'path' | 'type' | 'mode' | 'bytes' | 'changedAt'> &
  Partial<Pick<StoredFile, 'uid' | 'gid'>>;

export interface Zip {
  /** Absolute path. */
  readonly file: string;
  readonly password: string | undefined;
}

/** p7zip is too old: it reads a password only from a terminal. */
async function findProgram(): Promise<string> {
  for (const program of ['7zz', '7z']) {
    const help = await runProgram(program, []).catch(() => '');
    if (help.includes('7-Zip') && !help.includes('p7zip')) return program;
  }
  throw usage(
    '7-Zip is needed to read this archive, but is not installed',
    'Install 7-Zip: `apt-get install 7zip` on Debian and Ubuntu.',
  );
}

/** The password is in no argument. `-spd` makes `*` in the name of the file an ordinary character. */
const run = async ({ file, password }: Zip, ...args: string[]): Promise<Readable> =>
  streamProgram(await findProgram(), [...args, '-spd', '--', file], {
    input: Readable.from([`${password ?? ''}\n`]),
    env: { LC_ALL: 'C.UTF-8', TZ: 'UTC' },
    translate: (error) => explain(error, password),
  });

export const UNPACK_WITH_FETCH =
  'In the drill file, set `from.fetch` to a command that unpacks it, and `from.directory` to the directory that it unpacks into.';

const REASON =
  /Unexpected end of (?:archive|data)|CRC Failed|Data Error|Headers Error|Unsupported Method|Missing volume|Is not archive|Cannot open the file as/i;

/** Its lines have the names of files. */
function explain(error: unknown, password: string | undefined): unknown {
  const output = error instanceof DrillError ? (error.output ?? '') : '';
  const hint =
    'Set `from.passphrase-file` in the drill file to a file that contains the password, or set ZIP_PASSWORD in the env file that `from.env` names.';
  if (/Wrong password/i.test(output))
    return password === undefined
      ? usage('is password-protected', hint)
      : finding('the password is wrong, or the file is damaged', { code: 'archive-damaged', hint });
  const [reason] = REASON.exec(output) ?? [];
  if (reason === undefined) return error;
  if (/Unsupported/i.test(reason))
    return usage(
      'uses a compression or encryption method that the installed 7-Zip does not support',
      `Unpack the archive with another tool. ${UNPACK_WITH_FETCH}`,
    );
  if (/volume/i.test(reason))
    return usage(
      "is one part of a split archive, and 7-Zip can't find all the other parts",
      `Unpack the archive from a directory that has all its parts. ${UNPACK_WITH_FETCH}`,
    );
  return finding(`is damaged or truncated (7-Zip: ${reason.toLowerCase().replace(/ as$/, '')})`, {
    code: 'archive-damaged',
  });
}

/** Returns the contents of all entries, one after the other, in the order of the list. The stream fails at its end if one is damaged. */
export const readZip = (zip: Zip): Promise<Readable> => run(zip, 'x', '-so');

/** @throws DrillError with 7-Zip's reason if the file is damaged, or has a password that is not known */
export async function testZip(zip: Zip): Promise<void> {
  await (await run(zip, 't')).toArray();
}

/** The format stores names as Unicode, and the listing shows all but their line ends. */
export async function list7z(zip: Zip): Promise<ZipEntry[]> {
  const entries: ZipEntry[] = [];
  let fields = new Map<string, string>();
  const finish = (): void => {
    if (fields.has('Path')) entries.push(entryOf(fields));
    fields = new Map();
  };
  try {
    for await (const line of linesOf(await run(zip, 'l', '-slt', '-ba'))) {
      const [, name, value = ''] = /^([\w ]+?) = (.*)$/s.exec(line) ?? [];
      if (name === undefined) continue;
      if (name === 'Path') finish();
      fields.set(name, value);
    }
  } catch (error) {
    // The list of a file that is cut off fails without a reason, which a test of it gives.
    if (error instanceof DrillError && error.code === 'command-failed') await testZip(zip);
    throw error;
  }
  finish();
  return entries;
}

function entryOf(fields: ReadonlyMap<string, string>): ZipEntry {
  const attributes = fields.get('Attributes') ?? '';
  const path = fields.get('Path') ?? '';
  const isFolder = /^[A-Z]*D/.test(attributes);
  // Windows writes none, and some libraries only zeros.
  const [ofUnix] = /\Sr[-rwxsStT]{8}/.exec(attributes) ?? [];
  const { type, mode } = readMode(ofUnix ?? (isFolder ? 'drwxr-xr-x' : '-rw-r--r--'));
  return {
    path,
    type: isFolder ? 'directory' : type === 'symlink' ? type : 'file',
    mode,
    bytes: isFolder ? 0 : Number(fields.get('Size')),
    changedAt: Date.parse(`${fields.get('Modified')?.slice(0, 19).replace(' ', 'T')}Z`) || 0,
  };
}
