// What a drill without an application has to know of a database: which server a dump needs, and how to start that.
import type { DumpKind } from './common/dump-format.ts';

/** The beginning of a dump, without encryption and compression. Of a directory, that of the file which describes it. */
export interface DumpStart {
  /** Undefined for a binary format that only the database's own tool reads. */
  readonly kind: DumpKind | undefined;
  /** One character for each byte. */
  readonly text: string;
  /** Whether the dump ends there. */
  readonly isWhole: boolean;
}

export interface Alone {
  /** Whether the dump says that this database wrote it. */
  wrote(start: DumpStart): boolean;
  /** Returns the image with the version that the dump states; undefined if it states none. */
  imageFor(start: DumpStart): string | undefined;
  /** For examples, and for a dump that is truncated before it states its version. */
  readonly usualImage: string;
  /** Returns the fields of the service in a compose file, without `image`. It publishes no port, and so needs no password. */
  service?(start: DumpStart): Readonly<Record<string, unknown>>;
  /** Returns the restore target for a dump at this path. */
  entry(path: string): Readonly<Record<string, string>>;
  /** The files by which a directory is known as a dump. Those that state the version come first. */
  readonly inDirectory?: readonly RegExp[];
  /** Returns what a plain server lacks, if that is why it refused the dump. @param errors all of them, the first one first */
  findLacking?(errors: readonly string[], image: string): Lacking | undefined;
}

export interface Lacking {
  readonly extensions: readonly string[];
  readonly advice: string;
}

/** The tools of SQL servers state the version in their first lines. */
export const isCutInHeader = ({ text, isWhole }: DumpStart): boolean => isWhole && text.length < 512;
