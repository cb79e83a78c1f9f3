// A digest for every row and schema object, in one form for all databases. A backup job drill compares them one by one.
import { OWN_SCHEMA } from '../../model/own-writes.ts';

/** Has one row for each marker. It is not compared as a table. */
export const MARKER_TABLE = `${OWN_SCHEMA}_markers`;

export interface Digest {
  /** A `counter`, such as a sequence, only grows. The name of a `marker` is its id. */
  readonly kind: 'table' | 'row' | 'object' | 'counter' | 'marker';
  /** For a row, the name of its table. */
  readonly name: string;
  /** The digest of a row's primary key, or of the whole row if it has none. */
  readonly key?: string;
  /** The digest of the content, or the number of a counter. Absent if only existence is compared. */
  readonly value?: string;
  /** Changes with every write, even one that restores an earlier value. It does not survive a restore. */
  readonly version?: string;
}

/** The databases of one running container. */
export interface DigestSource {
  /** The database that a dump is loaded into by default. */
  readonly defaultDatabase: string | undefined;
  /** Omits system databases, and unused ones that the image creates unasked. */
  listDatabases(): Promise<string[]>;
  writeMarker(database: string, id: string): Promise<void>;
  /** Returns false if the database does not exist. */
  read(database: string, take: (digest: Digest) => void): Promise<boolean>;
}
