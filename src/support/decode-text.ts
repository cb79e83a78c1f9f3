// Turns the bytes of users' files into text, by the WHATWG Encoding Standard: UTF-8, unless a byte order mark says UTF-16.
import { isUtf8 } from 'node:buffer';
import { Readable } from 'node:stream';
import { getBOMEncoding, legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { usage } from './errors.ts';
import { readStart } from './program/decompress.ts';

/** For searching a file that need not be text. It drops the byte order mark, keeps the line ends, and has U+FFFD for invalid bytes. */
export const decodeLoosely = (bytes: Uint8Array): string => legacyHookDecode(bytes);

const SAVE_AS_UTF8 =
  'Save the file as UTF-8. If an old Windows program wrote the file, convert it with `iconv -f WINDOWS-1252 -t UTF-8`.';

/**
 * Returns the text without its byte order mark, with line ends as on Linux.
 * @param name of the file, for messages
 * @throws DrillError `usage` that names the first place that is no text, never what is there: it may be a password
 */
export function decodeText(bytes: Uint8Array, name: string): string {
  const text = decodeLoosely(bytes).replaceAll(/\r\n?/g, '\n');
  // In valid UTF-8, U+FFFD is a character of the file.
  const at = text.search(isUtf8(bytes) ? /\0/ : /[\0\ufffd]/);
  if (at < 0) return text;
  const lines = text.slice(0, at).split('\n');
  const place = `${name}, line ${lines.length}, column ${(lines.at(-1) ?? '').length + 1}`;
  throw text[at] === '\0'
    ? usage(
        `${place}: a null byte, as in a binary file or in UTF-16 without a byte order mark`,
        'Check that this is the file you meant. If it is, save it as UTF-8.',
      )
    : usage(`${place}: not valid UTF-8`, SAVE_AS_UTF8);
}

export interface ByteOrderMark {
  readonly encoding: 'utf-8' | 'utf-16le' | 'utf-16be';
  readonly bytes: number;
}

/** For dumps, which are too large to decode at once, and may contain binary values. */
export function findByteOrderMark(head: Uint8Array): ByteOrderMark | undefined {
  const encoding = getBOMEncoding(head);
  return encoding ? { encoding, bytes: encoding === 'utf-8' ? 3 : 2 } : undefined;
}

/**
 * Drops the byte order mark, and converts what it marks as UTF-16. All other bytes pass unchanged.
 * @returns a stream that fails with DrillError `usage` at invalid UTF-16
 */
export async function streamAsUtf8(bytes: Readable, name: string): Promise<Readable> {
  const { head, from } = await readStart(bytes);
  const mark = findByteOrderMark(head);
  const rest = from(mark?.bytes ?? 0);
  if (!mark || mark.encoding === 'utf-8') return rest;
  return Readable.from(convert(rest, mark, name), { objectMode: false }).once('close', () => rest.destroy());
}

async function* convert(
  chunks: AsyncIterable<Buffer>,
  { encoding }: ByteOrderMark,
  name: string,
): AsyncGenerator<string> {
  const decoder = new TextDecoder(encoding, { fatal: true });
  try {
    for await (const chunk of chunks) yield decoder.decode(chunk, { stream: true });
    yield decoder.decode();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_ENCODING_INVALID_ENCODED_DATA') throw error;
    throw usage(
      `${name}: begins as UTF-16, but is truncated or continues in another encoding`,
      'Write the file again, as UTF-8.',
    );
  }
}
