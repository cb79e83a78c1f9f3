// The file extensions of compression, encryption and archives. They only say which files are worth opening: the first bytes decide how.

/** For each extension, the command that decompresses its input. */
const DECOMPRESSORS: Readonly<Record<string, string>> = {
  gz: 'zcat',
  zst: 'zstd -dc',
  bz2: 'bzip2 -dc',
  xz: 'xz -dc',
  lz4: 'lz4 -dc',
};

/** Sources of regular expressions, each for one extension with its dot. */
export const COMPRESSION = String.raw`\.(?:${Object.keys(DECOMPRESSORS).join('|')})`;
export const ENCRYPTION = String.raw`\.(?:gpg|asc|pgp|age)`;
/** `.tgz` and its like. */
export const COMPRESSED_TAR = String.raw`\.(?:t[a-z]z2?|tzst)`;
export const ZIP = String.raw`\.(?:zip|7z)`;

const atEnd = (source: string): RegExp => new RegExp(`(?:${source})$`, 'i');

const COMPRESSED = atEnd(COMPRESSION);
const ENCRYPTED = atEnd(ENCRYPTION);
const LAYERS = atEnd(`(?:${COMPRESSION}|${ENCRYPTION})+`);
const TAR_FILE = atEnd(String.raw`(?:\.tar(?:\.\w+)?|${COMPRESSED_TAR})(?:${ENCRYPTION})?`);
const ZIP_FILE = atEnd(`${ZIP}(?:${ENCRYPTION})?`);

export const isCalledCompressed = (name: string): boolean => COMPRESSED.test(name);
export const isCalledEncrypted = (name: string): boolean => ENCRYPTED.test(name);
export const isTar = (name: string): boolean => TAR_FILE.test(name);

/** Duplicati's zips have only blocks. */
export const isCalledZip = (name: string): boolean =>
  ZIP_FILE.test(name) && !/(?:^|\/)duplicati-[^/]*$/.test(name);

export const withoutCompression = (name: string): string => name.replace(COMPRESSED, '');
export const withoutEncryption = (name: string): string => name.replace(ENCRYPTED, '');

/** Returns `shop.sql` for `shop.sql.gz.gpg`. */
export const plainNameOf = (name: string): string => name.replace(LAYERS, '');

/** Returns `uploads` for `uploads.tar.gz.age` and for `uploads.zip`. */
export const withoutArchiveExtension = (name: string): string =>
  name.replace(TAR_FILE, '').replace(ZIP_FILE, '');

/** Returns the start of a shell pipeline that reads the file from its input: `zcat | `, or nothing. */
export function decompressingPipe(name: string): string {
  const [extension] = COMPRESSED.exec(name) ?? [];
  return extension === undefined ? '' : `${DECOMPRESSORS[extension.slice(1).toLowerCase()]} | `;
}

/** Branches of a shell's `case "$file" in`, which print that file decompressed. */
export const DECOMPRESSING_CASES = Object.entries(DECOMPRESSORS)
  .map(([extension, command]) => `*.${extension}) ${command} <"$file" ;;`)
  .join(' ');
