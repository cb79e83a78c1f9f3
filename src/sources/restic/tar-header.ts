// Writes the tar entries that `restic dump` lacks, in the PAX format. None has content. Strings have a character for each byte.
import { type TreeEntry, type TreeNode, unixMode } from './trees.ts';

export const BLOCK = 512;
export const padded = (bytes: number): number => Math.ceil(bytes / BLOCK) * BLOCK;

export const TAR_TYPES = { hardLink: '1', chardev: '3', dev: '4', dir: '5', fifo: '6' } as const;

type PaxRecord = readonly [key: string, value: string];

/** @param first the path of the earlier entry, for a hard link */
export function tarHeader({ path, node }: TreeEntry, type: keyof typeof TAR_TYPES, first?: string): Buffer {
  const { uid = 0, gid = 0, mtime } = node;
  const records: PaxRecord[] = [
    ['path', path],
    ['uid', String(uid)],
    ['gid', String(gid)],
    ['mtime', String(Date.parse(mtime) / 1000)],
    ...(first === undefined ? attributeRecords(node) : [['linkpath', first] as const]),
  ];
  const text = records.map(formatRecord).join('');
  const body = Buffer.alloc(padded(text.length));
  body.write(text, 'latin1');
  return Buffer.concat([block('x', text.length), body, block(TAR_TYPES[type], 0, node)]);
}

/** The length in front counts its own digits. */
function formatRecord([key, value]: PaxRecord): string {
  const text = ` ${key}=${value}\n`;
  return `${text.length + String(text.length + String(text.length).length).length}${text}`;
}

/** The PAX records before it replace its name, owner and time. */
function block(type: string, size: number, { mode = 0, device = 0 }: Partial<TreeNode> = {}): Buffer {
  const bytes = Buffer.alloc(BLOCK);
  const octal = (at: number, digits: number, value: number): number =>
    bytes.write(value.toString(8).padStart(digits, '0'), at);
  bytes.write('entry');
  octal(100, 7, unixMode(mode));
  for (const at of [108, 116, 136]) octal(at, 7, 0);
  octal(124, 11, size);
  bytes.write(`        ${type}`, 148);
  bytes.write('ustar\x0000', 257);
  // The major and minor numbers, as Linux packs them.
  octal(329, 7, (device >>> 8) & 0xfff);
  octal(337, 7, (device & 0xff) | ((device >>> 12) & 0xfff00));
  const checksum = bytes.reduce((sum, byte) => sum + byte, 0);
  octal(148, 7, checksum);
  return bytes;
}

const attributeRecords = ({ extended_attributes = [] }: TreeNode): PaxRecord[] =>
  extended_attributes.map(({ name, value }) => {
    const bytes = Buffer.from(value ?? '', 'base64');
    const acl = /^system\.posix_acl_(access|default)$/.exec(name)?.[1];
    if (acl !== undefined) return [`SCHILY.acl.${acl}`, formatAcl(bytes)];
    // GNU tar escapes these two characters in a key.
    const key = Buffer.from(name).toString('latin1').replaceAll('%', '%25').replaceAll('=', '%3D');
    return [`SCHILY.xattr.${key}`, bytes.toString('latin1')];
  });

/** As in linux/posix_acl.h. The tags 2 and 8 come with an id. */
const ACL_TAGS: Readonly<Record<number, string>> = {
  1: 'user',
  2: 'user',
  4: 'group',
  8: 'group',
  16: 'mask',
  32: 'other',
};

/** After its version, an ACL has eight bytes for each entry: tag, permissions and id. */
function formatAcl(acl: Buffer): string {
  const lines: string[] = [];
  for (let at = 4; at + 8 <= acl.length; at += 8) {
    const [tag, bits] = [acl.readUInt16LE(at), acl.readUInt16LE(at + 2)];
    const permissions = ['r', 'w', 'x'].map((letter, index) => (bits & (4 >> index) ? letter : '-')).join('');
    lines.push(`${ACL_TAGS[tag]}:${tag === 2 || tag === 8 ? acl.readUInt32LE(at + 4) : ''}:${permissions}`);
  }
  return lines.join('\n');
}
