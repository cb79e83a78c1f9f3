// Redacts the user's texts for reports, because they may contain passwords and names of customers. An
// expectation is shown up to its first value, and a drill file without its values.
import { DrillError, reworded } from '../errors.ts';
import { digestKeyId, KEY_ID_DIGITS, keyedDigest } from '../keyed-digest.ts';
import { sha256 } from '../sha256.ts';
import { salvageYaml, yamlLine } from '../yaml.ts';

/**
 * A harmless part of a path: a word, a number, a word followed by a number, or a short mix such as `v1`. A
 * longer mix may be a token. Each part can match in only one way, which prevents catastrophic backtracking on
 * long paths.
 */
const PART = String.raw`(?=(?:\p{L}{1,24}|\d{1,14}|\p{L}{3,24}\d{1,8}|[\p{L}\d]{1,4})(?![\p{L}\d]))[\p{L}\d]+(?![\p{L}\d])`;
/** The separators between parts. File names have spaces, brackets and percent-encoded letters such as `%C3%A9`. */
const BETWEEN = String.raw`[._~ %()@+,\-]*`;

const SHOWN = {
  /** Table names may be quoted. A number of up to three digits identifies nobody. */
  sql: /^(?:(?<=\b(?:from|join)\s+(?:\w+\.)?)(?:["`]\w+["`]\.?)+|[a-z_]\w*|\d{1,3}(?!\w)|-(?!-)|\/(?!\*)|[^\w'"`$#/-])*/i,
  /** Stops at credentials before the host, or at the first part of the path that looks like a token. */
  address: new RegExp(
    String.raw`^(?:(?:https?:\/\/)?[\w.\-]*(?::\d+)?(?=[\/?#]|$)(?:\/(?:${BETWEEN}${PART})*${BETWEEN}(?=[\/?#]|$))*)?`,
    'iu',
  ),
  /** The pattern below a volume, as far as it consists of words, dates and short numbers. */
  files: /^(?:\/(?:[a-z*?._-]{0,24}|\w{1,3}|\d{4}(?:-\d\d){0,2})(?=\/|$))*/i,
  /** Only the program, without its arguments. */
  command: /^[\w./-]+(?:\s|$)/,
  value: /^/,
};

/** With few digits, somebody could search for a weaker expectation that has the same digest. */
const DIGITS = 16;

/** Matches what `shown` puts in place of a value: a digest, then the id of its key. A plain digest has no id. */
export const HASHED_VALUE = new RegExp(String.raw`…[\da-f]{${DIGITS}}(?:~[\da-f]{${KEY_ID_DIGITS}})?`, 'g');
export const KEY_ID = new RegExp(String.raw`(?<=…[\da-f]{${DIGITS}}~)[\da-f]{${KEY_ID_DIGITS}}`);

const plainDigests = new Map<string, string>();

/**
 * Returns the harmless start of the text. A keyed digest replaces the rest, so that changed or different
 * expectations have different names.
 */
export function shown(kind: keyof typeof SHOWN, text: string): string {
  const [start = ''] = SHOWN[kind].exec(text) ?? [];
  if (start === text) return text;
  const value = `…${keyedDigest(text).slice(0, DIGITS)}~${digestKeyId()}`;
  plainDigests.set(value, `…${sha256(text).slice(0, DIGITS)}`);
  return start + value;
}

/**
 * Replaces the keyed digests with plain ones, which are the same on every machine. A plain digest confirms a
 * guess, so store the result only next to the drill file, which has the values anyway.
 */
export const withPlainDigests = (name: string): string =>
  name.replaceAll(HASHED_VALUE, (value) => plainDigests.get(value) ?? value);

/** Removes the redacted words of `text` from the error's message. Some servers and programs repeat their input. */
export function withoutTyped(error: unknown, text: string, kind: keyof typeof SHOWN = 'sql'): unknown {
  if (!(error instanceof DrillError)) return error;
  const start = shown(kind, text);
  const hidden = start === text ? '' : text.slice(start.lastIndexOf('…'));
  const words = (hidden.match(/(?!exit\b)[^\s'"`$(),;=]{4,}/g) ?? []).filter((word) => !start.includes(word));
  const reason = error.message.replace(text, () => start);
  return reworded(
    error,
    words.reduce((said, word) => said.replaceAll(word, '…'), reason),
  );
}

/** `secrets: { token: { value: '…' } }` in TypeScript. */
const LITERAL_SECRET = /\b(?:secrets|configs)\b[^;]*?:\s*\{\s*['"]?value\b/;

const keyedHeader = (text: string): string =>
  `# HMAC-SHA-256 of the file, with key ${digestKeyId()}: ${keyedDigest(text)}`;
const HEADER = /^# (?:HMAC-)?SHA-256 of the file(?:, with key (?<key>\w+))?: (?<digest>[0-9a-f]{64})\n/;

/**
 * Returns a drill's source as the journal records it: without its values, if they may be secrets.
 * @param isStored whether the drill restores a stored backup
 */
export function recordedText(file: string, text: string, isStored: boolean, header = keyedHeader): string {
  const isYaml = !file.endsWith('.ts');
  if (!isYaml && !isStored && !/\bstoredBackup\(/.test(text) && !LITERAL_SECRET.test(text)) return text;
  const fields = isYaml ? salvageYaml(text) : {};
  const lines = Object.entries(typeof fields === 'object' && fields !== null ? fields : {}).map(
    ([name, value]) => yamlLine({ [name]: withoutTexts(value, name === 'env') }),
  );
  return [header(text), ...lines, ''].join('\n');
}

/** Returns the digest of the drill file, given its recorded text. */
export const digestOfFile = (recorded: string): string =>
  HEADER.exec(recorded)?.groups?.['digest'] ?? sha256(recorded);

/** Prepares a recorded text for a comparison with `other`. Its digest is dropped if the two have different keys. */
export const comparableText = (recorded: string, other: string): string =>
  HEADER.exec(recorded)?.groups?.['key'] === HEADER.exec(other)?.groups?.['key']
    ? recorded
    : recorded.replace(HEADER, '\n');

/** @param all also hides numbers, because a numeric variable may be a password */
function withoutTexts(value: unknown, all: boolean): unknown {
  if (Array.isArray(value)) return value.map((one) => withoutTexts(one, all));
  if (typeof value !== 'object' || value === null) return all || typeof value === 'string' ? '…' : value;
  return Object.fromEntries(
    Object.entries(value).map(([name, one]) => [
      name,
      // A user may have written a whole header, with its token, as a key.
      name === 'headers' ? '…' : withoutTexts(one, all || name === 'env' || name === 'value'),
    ]),
  );
}
