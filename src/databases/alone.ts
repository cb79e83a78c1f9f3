// What a drill without an application has to know of a database: which server a dump needs, and how to start that.
import type { DumpKind } from './common/dump-format.ts';

/** The beginning of a dump, without encryption and compression. Of a directory, that of the file which describes it. */
export interface DumpStart {
  /** Undefined for a binary format that only the database's own tool reads. */
  readonly kind: DumpKind | undefined;
  /** One character for each byte. */
  readonly text: string;
}

export interface Alone {
  /** Whether the dump may be from this database. For SQL, `sqlSigns` decides. */
  wrote(start: DumpStart): boolean;
  /** The headers of its dump tools, and SQL that only this database understands. */
  readonly sqlSigns?: readonly RegExp[];
  /** Returns the image with the version that the dump states; undefined if it states none. */
  imageFor(start: DumpStart): string | undefined;
  /** For a dump that states no version. */
  usualImage(start: DumpStart): string;
  /** Versions that have no image, each with the nearest release that has one. That may name groups, as in `$1`. */
  readonly unpublished?: readonly (readonly [image: RegExp, nearest: string])[];
  /** Returns the fields of the service in a compose file, without `image`. It publishes no port, and so needs no password. */
  service?(start: DumpStart, image: string): Readonly<Record<string, unknown>>;
  /** Returns the restore target for a dump at this path. */
  entry(path: string): Readonly<Record<string, string>>;
  /** The files by which a directory is known as a dump. Those that state the version come first. */
  readonly inDirectory?: readonly RegExp[];
  /** Returns what a plain server lacks, if that is why it refused the dump. @param errors all of them, the first one first */
  findLacking?(errors: readonly string[], image: string): Lacking | undefined;
}

export interface Lacking {
  /** The extensions that the image lacks, or else the server's error. */
  readonly cause: { readonly extensions: readonly string[] } | { readonly error: string };
  readonly advice: string;
}

export const HOW_TO_PASS = 'pass it with --image, or set `image` in the restore target.';

/** Returns `findLacking` for first errors that match. */
export const lackingIf =
  (pattern: RegExp) =>
  ([error = '']: readonly string[]): Lacking | undefined =>
    pattern.test(error) ? { cause: { error }, advice: `Use production's image: ${HOW_TO_PASS}` } : undefined;

/** Label of a server that the drill has chosen although it may differ from production's: the image that the dump needs, or `unknown`. */
export const IN_PLACE_OF = 'swarm-drill.in-place-of';

interface ChosenImage {
  readonly image: string;
  readonly deploy?: { readonly labels: Readonly<Record<string, string>> };
}

/** Returns the fields of a service with the nearest image that exists. */
export function chooseImage(alone: Alone, start: DumpStart): ChosenImage {
  const stated = alone.imageFor(start);
  const image = (alone.unpublished ?? []).reduce(
    (name, [pattern, nearest]) => name.replace(pattern, nearest),
    stated ?? alone.usualImage(start),
  );
  return { image, ...(image !== stated && { deploy: { labels: { [IN_PLACE_OF]: stated ?? 'unknown' } } }) };
}
