// What a dump is, by its first bytes: names say little, and some programs compress what is compressed already.
import { Readable } from 'node:stream';
import { findByteOrderMark } from '../../support/decode-text.ts';
import { type DrillError, finding, reasonOf, usage } from '../../support/errors.ts';
import { decompressorFor, isOfCompression, readStart } from '../../support/program/decompress.ts';
import { refuseGarbled } from './garbled-dump.ts';
import { harmless } from '../../support/redaction/sentence.ts';

/** `sql` is any text; `tar` is one that pg_dump did not write, also that of a directory which it did. */
export type DumpKind = 'sql' | 'pg-custom' | 'pg-tar' | 'tar' | 'sqlite' | 'rdb' | 'aof';

/** What messages call each kind. */
export const DUMP_KIND_NAMES: Readonly<Record<DumpKind, string>> = {
  sql: 'SQL or other text',
  'pg-custom': 'a Postgres dump in custom format',
  'pg-tar': 'a Postgres dump in tar format',
  tar: 'a tar file or a directory',
  sqlite: 'an SQLite database',
  rdb: 'a snapshot of Valkey or Redis (RDB)',
  aof: 'an append-only file of Valkey or Redis (AOF)',
};

export interface Dump {
  readonly kind: DumpKind;
  /** Its first bytes. */
  readonly head: Buffer;
  /** The dump without its compression. It fails with a finding if the dump ends too early, or is garbled. */
  readonly stream: Readable;
}

const TAR = /^[^]{257}ustar/;

/** In a tar, the name of the first entry comes first; pg_dump's own has its table of contents there, with the number of the format. */
const KINDS: readonly (readonly [DumpKind, RegExp])[] = [
  ['pg-custom', /^PGDMP/],
  ['pg-tar', /^toc\.dat\0[^]{504}PGDMP[^]{5}\x03/],
  ['tar', TAR],
  ['sqlite', /^SQLite format 3\0/],
  ['rdb', /^(?:REDIS|VALKEY)\d/],
  ['aof', /^\*\d+\r\n\$/],
];

const WITHOUT_POWERSHELL =
  'Have the dump program write the file itself, e.g. with pg_dump --file or mysqldump --result-file.';

const REFUSED: readonly (readonly [start: RegExp, what: string, hint: string])[] = [
  [
    /^(?:age-encryption\.org|-----BEGIN (?:AGE|PGP)|[\x84\x85\x8c\xc1\xc3]..?[\x03\x04])/s,
    'is encrypted',
    'Decrypt the dump first. In a drill file, set `from.fetch` to a command that writes a decrypted copy, and `from.directory` to the directory of that copy.',
  ],
  [
    /^(?:PK\x03\x04|7z\xbc\xaf|Rar!)/,
    'is a zip, 7z or rar archive, not a dump',
    'For zip and 7z, give the path of the dump inside the archive, under `restore` in the drill file: `/dumps/shop.zip/shop.sql`. swarm-drill cannot read rar: make the backup job use gzip or zip instead.',
  ],
  [
    /^(?![^]*[\n\0])(?:.*\r)*--.*\r/,
    'has only CR as line ends, so its first SQL comment would hide all that follows',
    "Use the file as its dump program wrote it, or convert it with `tr '\\r' '\\n'`.",
  ],
  [
    /^(?:--|\/\*|PRAGMA |SET )[^\n\0]*\n[^\0]*\0/,
    'is SQL with a null byte in it, which dump programs do not write',
    'The file was damaged or edited after it was written. Check the disk, and make a new backup.',
  ],
  [
    /^[^]*\0/,
    'is not in any dump format that swarm-drill knows',
    'Check that the path in the drill file names a database dump, such as a file written by pg_dump or mariadb-dump.',
  ],
];

/** The message of a dump program that wrote its errors into the dump. After a warning, the dump follows. */
const COMPLAINT =
  /^(?:pg_dump(?:all)?|mysqldump|mariadb-dump|sqlite3?|sh|bash): (?!.*\[Warning\]|warning: ).*/i;

/**
 * Recognises a dump and removes its compression, also where there are two. Nothing is read into memory.
 * @param name of the dump, for messages
 * @throws DrillError `empty-dump`, `unknown-dump`, `damaged-dump`, `dump-is-message`: findings; `usage` if the program that decompresses it is missing
 */
export async function openDump(bytes: Readable, name = 'dump'): Promise<Dump> {
  return recognise(bytes, name, false);
}

/** As `openDump`, for a backup in any format. */
export async function openPlain(
  bytes: Readable,
  name: string,
): Promise<Omit<Dump, 'kind'> & { readonly isTar: boolean }> {
  const { head, from } = await readStart(bytes, (cause) => explain(name, cause, false));
  const start = head.toString('latin1');
  const decompress = decompressorFor(start);
  return decompress
    ? openPlain(decompress(from(0)), name)
    : { head, stream: from(0), isTar: TAR.test(start) };
}

/** @param hasTerminalLines whether what was decompressed to these bytes looks as if a terminal had written it */
async function recognise(bytes: Readable, name: string, hasTerminalLines: boolean): Promise<Dump> {
  const { head, from } = await readStart(bytes, (cause) => explain(name, cause, hasTerminalLines));
  // One character a byte.
  const start = head.toString('latin1');
  if (start === '')
    throw finding(`${name} is empty`, {
      code: 'empty-dump',
      hint: 'Check the log of the backup job: the dump program wrote nothing.',
    });
  const decompress = decompressorFor(start);
  if (decompress) return recognise(decompress(from(0)), name, isFromTerminal(start));
  const kind = KINDS.find(([, magic]) => magic.test(start))?.[0];
  if (kind === 'pg-custom' && isFromTerminal(start)) {
    from(0).destroy();
    throw throughTerminal(name);
  }
  if (kind) return { kind, head, stream: from(0) };
  if (findByteOrderMark(head)?.encoding.startsWith('utf-16')) {
    from(0).destroy();
    throw inUtf16(name);
  }
  const refused = REFUSED.find(([magic]) => magic.test(start));
  const complaint = COMPLAINT.exec(start)?.[0];
  if (!refused && complaint === undefined) return { kind: 'sql', ...openText(head, from, name) };
  from(0).destroy();
  if (!refused) throw isMessage(name, complaint ?? '');
  throw finding(`${name}: ${refused[1]}`, { code: 'unknown-dump', hint: refused[2] });
}

/** Converting it would hide the damage: PowerShell has read the bytes in a code page that the file does not name. */
const inUtf16 = (name: string): DrillError =>
  finding(
    `${name}: is UTF-16 text, as written by ">" in PowerShell, which corrupts all non-ASCII characters`,
    {
      code: 'unknown-dump',
      hint: WITHOUT_POWERSHELL,
    },
  );

export const isMessage = (name: string, message: string): DrillError =>
  finding(`${name}: contains an error message instead of a dump (${harmless(message) || '…'})`, {
    code: 'dump-is-message',
    hint: 'Make the backup job fail when its dump program fails, and keep standard error out of the dump.',
  });

/** Leaves out a byte order mark. Text with one, or with the line ends of Windows, fails at its end if PowerShell has garbled it. */
function openText(start: Buffer, from: (skipped: number) => Readable, name: string): Omit<Dump, 'kind'> {
  const skipped = findByteOrderMark(start)?.bytes ?? 0;
  const head = start.subarray(skipped);
  const text = from(skipped);
  if (skipped === 0 && !head.includes('\r\n')) return { head, stream: text };
  const garbled = (): DrillError =>
    finding(`${name} was piped through PowerShell, which corrupted all non-ASCII characters`, {
      code: 'damaged-dump',
      hint: `${WITHOUT_POWERSHELL} Then make a new backup: the earlier ones are damaged, too.`,
    });
  const stream = Readable.from(refuseGarbled(text, garbled), { objectMode: false });
  return { head, stream: stream.once('close', () => text.destroy()) };
}

/** Returns the error of a decompression as one of the dump; any other, e.g. of the store, as it is. */
function explain(name: string, cause: unknown, hasTerminalLines: boolean): unknown {
  const { code = '', message } = cause as NodeJS.ErrnoException;
  if (code === 'command-missing')
    return usage(
      `${name}: cannot be decompressed, because ${message}`,
      'Install the missing decompression program on the machine that runs swarm-drill.',
    );
  if (code !== 'filter-failed' && !isOfCompression(code)) return cause;
  return hasTerminalLines ? throughTerminal(name) : damagedDump(name, cause);
}

/** A terminal writes a carriage return before each line feed, also in what is no text. */
const isFromTerminal = (bytes: string): boolean => bytes.includes('\r\n') && !/(?<!\r)\n/.test(bytes);

const throughTerminal = (name: string): DrillError =>
  finding(`${name} was piped through a terminal, which turned every LF into CRLF`, {
    code: 'damaged-dump',
    hint: 'In the backup job, remove -t from `docker exec` and `ssh`, or add -T to `docker compose exec`. Then make a new backup: the earlier ones are damaged, too.',
  });

export const damagedDump = (name: string, cause: unknown): DrillError =>
  finding(`${name} is damaged or truncated (${reasonOf(cause)})`, {
    code: 'damaged-dump',
    hint: 'The dump was probably cut off while it was written, for example by a full disk. Make the backup job fail on write errors, and have it write each dump under a temporary name until the dump is complete. Then make a new backup. If you have older backups, you can restore one with --at <date>.',
    cause,
  });
