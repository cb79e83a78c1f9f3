// What was left out of the texts that may be published. It stays in memory, for a person at a terminal.
import { stripVTControlCharacters } from 'node:util';
import { withoutAnySecret } from './names.ts';
import { redactPasswords } from './passwords.ts';

/** What one `…` stands for, with the text that is shown around it. */
export interface Gap {
  readonly before: string;
  readonly text: string;
  readonly after: string;
}

/** The end of what a service or a program has printed. */
export interface LastLines {
  /** Its name. */
  readonly of: string;
  /** What messages say of it. */
  readonly reason: string;
  readonly lines: readonly string[];
}

/** The name of a top-level directory, for which texts have `…` and its digest. */
export interface HiddenDirectory {
  readonly digest: string;
  readonly name: string;
}

export type LeftOut = Gap | LastLines | HiddenDirectory;

export const DIRECTORY_DIGITS = 10;
const SHOWN_DIRECTORY = new RegExp(String.raw`…([\da-f]{${DIRECTORY_DIGITS}})(?![\da-f])`, 'g');

/** Of each drill; the oldest go. */
const MOST = 2000;
/** In characters. */
const AROUND = 60;
const LONGEST_LINE = 300;
const LAST_LINES = 15;

/** By the name of the drill, which is empty for what this process has left out itself. */
const kept = new Map<string, Map<string, Gap | LastLines>>();
/** By digest. */
const directories = new Map<string, string>();
let note: (one: LeftOut) => void = (one) => keepLeftOut('', one);

/** For the process of a drill, which has no terminal. */
export function sendLeftOutTo(send: (one: LeftOut) => void): void {
  note = send;
}

/** Keeps nothing of what is left out until the result is disposed of. */
export function discardLeftOut(): Disposable {
  const before = note;
  note = () => undefined;
  return { [Symbol.dispose]: () => sendLeftOutTo(before) };
}

export function keepLeftOut(drill: string, one: LeftOut): void {
  if ('digest' in one) return void directories.set(one.digest, one.name);
  const all = kept.getOrInsertComputed(drill, () => new Map());
  const key = 'lines' in one ? `${one.of}\0${one.reason}` : `${one.before}\0${one.after}`;
  all.delete(key);
  all.set(key, one);
  const [oldest = ''] = all.keys();
  if (all.size > MOST) all.delete(oldest);
}

/** Returns the newest first. */
export const listLeftOut = (drill = ''): (Gap | LastLines)[] =>
  [...new Set([drill, ''])].flatMap((name) => [...(kept.get(name)?.values() ?? [])].reverse());

/** Without the passwords that the drill knows, and without what a terminal would take for a command. */
export const forTerminal = (said: string): string =>
  redactPasswords(withoutAnySecret(stripVTControlCharacters(said))).replaceAll(/\p{Cc}/gu, ' ');

export function noteDirectory(one: HiddenDirectory): void {
  directories.set(one.digest, one.name);
  note(one);
}

/** Puts the names of directories in place of their digests, as far as they are known. */
export const withDirectoryNames = (text: string): string =>
  text.replaceAll(SHOWN_DIRECTORY, (shown, digest: string) => forTerminal(directories.get(digest) ?? shown));

/** @param shown the same line with `…` in place of some parts */
export function noteGaps(said: string, shown: string): void {
  const [first = '', ...pieces] = shown.split('…');
  const whole = forTerminal(said);
  if (!whole.startsWith(first)) return;
  let before = first;
  let at = first.length;
  for (const [index, piece] of pieces.entries()) {
    const isLast = index === pieces.length - 1;
    const end = isLast && whole.endsWith(piece) ? whole.length - piece.length : whole.indexOf(piece, at + 1);
    if (end <= at) return;
    const after = shown.slice(before.length + 1).slice(0, AROUND);
    note({ before: before.slice(-AROUND), text: whole.slice(at, end), after });
    before += `…${piece}`;
    at = end + piece.length;
  }
}

export function noteLastLines(of: string, reason: string, printed: string): void {
  const lines = printed
    .split('\n')
    .filter((line) => line.trim() !== '')
    .slice(-LAST_LINES)
    .map((line) => forTerminal(line).trimEnd().slice(0, LONGEST_LINE));
  if (lines.length > 0) note({ of, reason, lines });
}
