// Lists a zip from its central directory. A printed listing can't show every name: it loses line ends, and bytes that are no UTF-8.
import { isUtf8 } from 'node:buffer';
import type { Entry } from 'yauzl';
import type { ZipEntry } from './seven-zip.ts';

const UNIX = 3;
/** MS-DOS, NTFS, and VFAT, in the numbering of PKWARE and of Info-ZIP. */
const WINDOWS = [0, 10, 11, 14];
const UTF8_FLAG = 0x800;
const FILE_TYPE = 0o170000;
const TYPES: Readonly<Record<number, ZipEntry['type']>> = { 0o040000: 'directory', 0o120000: 'symlink' };
const DOS_DIRECTORY = 0x10;
const UNIX_OWNER_FIELD = 0x7875;
/** The largest id that fits into a tar header. */
const LARGEST_ID = 0o7777777;

/** Returns the entries in the order in which 7-Zip prints their contents. @throws the library's error for a damaged file */
export async function listZipDirectory(file: string): Promise<ZipEntry[]> {
  const { default: yauzl } = await import('yauzl');
  const nameOf = ({ generalPurposeBitFlag: flags, fileNameRaw: raw, extraFields }: Entry): string =>
    // Linux and macOS write UTF-8 without saying so. Any other name is in code page 437, which maps each byte to a character of its own.
    yauzl.getFileNameLowLevel(isUtf8(raw) ? UTF8_FLAG : flags & ~UTF8_FLAG, raw, extraFields, true);
  return new Promise((resolve, reject) => {
    yauzl.open(file, { decodeStrings: false, validateEntrySizes: false }, (error, zip) => {
      if (error) return reject(error);
      const entries: ZipEntry[] = [];
      zip.on('entry', (entry: Entry) => entries.push(toZipEntry(entry, nameOf(entry))));
      zip.once('error', reject).once('end', () => resolve(entries));
    });
  });
}

function toZipEntry(entry: Entry, name: string): ZipEntry {
  const { versionMadeBy, externalFileAttributes: attributes, uncompressedSize } = entry;
  const system = versionMadeBy >> 8;
  // Compress-Archive of PowerShell 5 writes backslashes.
  const path = WINDOWS.includes(system) ? name.replaceAll('\\', '/') : name;
  const unixMode = system === UNIX ? attributes >>> 16 : 0;
  const isDirectory = path.endsWith('/') || (unixMode === 0 && (attributes & DOS_DIRECTORY) !== 0);
  const type = isDirectory ? 'directory' : (TYPES[unixMode & FILE_TYPE] ?? 'file');
  const usualMode = type === 'directory' ? 0o755 : 0o644;
  return {
    path,
    type,
    // Windows writes no mode, and some libraries only zeros.
    mode: unixMode & 0o400 ? unixMode & 0o7777 : usualMode,
    bytes: type === 'directory' ? 0 : uncompressedSize,
    changedAt: Math.floor(entry.getLastModDate({ timezone: 'UTC' }).getTime() / 1000) * 1000,
    ...ownerOf(entry),
  };
}

/** Info-ZIP writes a version, and then each id after its length, which is 4 on Linux. */
function ownerOf({ extraFields }: Entry): Pick<ZipEntry, 'uid' | 'gid'> {
  const data = extraFields.find(({ id }) => id === UNIX_OWNER_FIELD)?.data;
  if (data?.length !== 11 || data[0] !== 1 || data[1] !== 4 || data[6] !== 4) return {};
  const [uid, gid] = [data.readUInt32LE(2), data.readUInt32LE(7)];
  return Math.max(uid, gid) > LARGEST_ID ? {} : { uid, gid };
}
