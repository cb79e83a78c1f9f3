// The dumps that a drill loads by itself: how an entry of `restore` names them, what they are like, and how they get into a volume.
import type { Readable } from 'node:stream';
import { z } from 'zod';
import type { ServiceVolume } from '../lab/containers/volume.ts';
import type { Counted } from '../model/contents.ts';
import type { Finding } from '../model/finding.ts';
import type { FindBackups } from './find-backups.ts';
import type { DrillError } from '../support/errors.ts';
import { describeUnasked } from '../support/own-question.ts';

export interface Dumps {
  /** Of an entry of `restore`, without `from`. The first is called as the `kind` of the database. */
  readonly fields: z.ZodRawShape;
  /** Databases of one family load each other's dumps. */
  readonly family: string;
  /** Returns the version of the server that wrote it, from its first bytes. */
  readonly versionIn?: (head: Buffer) => string | undefined;
  /** How many numbers of a version decide whether a server reads a dump. Default 2. */
  readonly versionNumbers?: number;
  /** Whether its roles are in a file of their own. */
  readonly hasRolesApart?: true;
  /** Whether a folder with these files is a dump. Default: none is. */
  isFolder?(entries: Iterable<{ readonly path: string }>): boolean;
  /** Set if a dump goes into a volume before the service starts. */
  readonly inVolume?: InVolume;
}

export interface InVolume {
  /** Where a server has its file. Undefined if the entry says that, in `at`. */
  readonly at?: string;
  readonly findBackups?: FindBackups;
  /** Whether the command of a server says that it reads this one of the files in its volume. */
  readonly isRead?: (path: string, command: string) => boolean;
  /** @throws DrillError a finding with the database's own reason */
  put(
    volume: ServiceVolume & { readonly path: string },
    stored: DumpFromStore,
    readSettings: () => Promise<string>,
  ): Promise<Loaded>;
}

/** A dump as it comes from a store. */
export type DumpFromStore =
  | {
      readonly kind: 'file';
      /** In the store; empty if it is not known. */
      readonly path: string;
      readonly stream: Readable;
      /** Opens the file with the same name and this at its end, if there is one. */
      readonly beside: (ending: string) => Promise<Readable | undefined>;
    }
  | {
      readonly kind: 'folder';
      readonly tar: Readable;
      /** Returns the command that unpacks the tar there. */
      readonly unpack: (folder: string) => readonly string[];
    };

/** What a dump brought. */
export interface Loaded {
  readonly tables: number;
  readonly rows: number;
  /** What is in the database right after the load, before any application writes to it. */
  readonly counted: Counted;
  readonly warnings: readonly string[];
  /** Those of the warnings that are not just the server's own words. */
  readonly codedWarnings?: readonly Finding[];
  /** Why it does not prove that the user's own server takes the dump. */
  readonly unproven?: Finding | undefined;
  /** Why the drill could not count what it brought: its numbers are 0 then. */
  readonly uncounted?: string;
  /** False if its format has no end, so that a cut between two statements does not show. Default true. */
  readonly isKnownComplete?: boolean;
  /** Those that `createsRoles` has added. */
  readonly createdRoles?: readonly string[];
  /** Whether it has roles, and none with a password. */
  readonly hasLostPasswords?: boolean;
}

export type Warned = Pick<Loaded, 'warnings' | 'codedWarnings'>;

/** @param all a string is a server's own words */
export function warnOf(all: readonly (Finding | string)[]): Warned {
  const codedWarnings = all.filter((one) => typeof one !== 'string');
  return {
    warnings: all.map((one) => (typeof one === 'string' ? one : one.text)),
    ...(codedWarnings.length > 0 && { codedWarnings }),
  };
}

export const withWarning = (loaded: Loaded, warning: Finding): Loaded => ({
  ...loaded,
  warnings: [...loaded.warnings, warning.text],
  codedWarnings: [...(loaded.codedWarnings ?? []), warning],
});

/** For a dump that loaded without an error. @param error why the drill could not count */
export const notCounted = (error: DrillError) =>
  ({
    tables: 0,
    rows: 0,
    counted: { amounts: {}, flaws: {} },
    warnings: [],
    uncounted: describeUnasked(error),
  }) satisfies Loaded;

export const textField = z.string().trim().min(1);

/** For a server that answers SQL. */
export const dumpsField = z
  .union([
    z.union([textField, z.array(textField).min(1)]),
    z.record(textField, textField).refine((named) => Object.keys(named).length > 0, 'expected a database'),
  ])
  .describe(
    'pattern of the dump; for a server with several databases, the pattern of each by its name, or a list of those that begin with their names',
  );

export const databaseField = textField.optional().describe('default: the database that the service creates');
