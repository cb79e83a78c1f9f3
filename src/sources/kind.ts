// A kind of store: all that the rest of the program has to know of it. `kinds.ts` lists them.
import { z } from 'zod';
import type { Keys, Store } from './store.ts';

export interface StoreKind<Source> {
  /** Its field in `from`, which has the address. Also what `init --from <field>:<address>` is told. */
  readonly field: keyof Source & string;
  /** All fields of `from`. */
  readonly schema: z.ZodType<Source>;
  /** Whether `init` takes a folder of this machine for such a store. */
  isFolder(folder: LocalFolder): boolean;
  /** The same for an address that is no folder. */
  isAddress(address: string): boolean;
  /** The variable in which a backup job has the address, if its tool has one. */
  readonly variable: string | undefined;
  /** Whether a runbook can get a repository of this kind in the lab, which `Store.copyTo` makes. */
  readonly isRepository: boolean;
  /** Whether its backup has the same name every night, so that only a date tells two apart. */
  readonly hasOneName: boolean;
  /** Returns what a machine needs to read it, without opening it. */
  placeOf(source: Source): StorePlace;
  /** @param base the directory that relative paths start from @throws DrillError as `Store.points` */
  open(source: Source, base: string, keys: Keys): Promise<Store>;
}

export interface LocalFolder {
  readonly path: string;
  /** Of what is directly in it. */
  readonly names: readonly string[];
  /** Whether one of them is called like a dump. */
  readonly hasDumps: boolean;
}

export interface StorePlace {
  /** Packages of Debian and Ubuntu: those that the error of a missing program names. */
  readonly packages: readonly string[];
  /** The store's path, if it is a directory of the machine. */
  readonly path?: string | undefined;
  readonly usesSsh: boolean;
}

export const sourceText = z.string().trim().min(1);

/** What each kind of store has besides its own fields. */
export const COMMON_FIELDS = {
  env: sourceText
    .optional()
    .describe('file with what the tool needs, as NAME=value: RESTIC_PASSWORD, AWS_ACCESS_KEY_ID …'),
  host: sourceText.optional().describe('the host whose backups to use, if the repository has several'),
  fetch: sourceText.optional().describe('command that runs first, on this machine, and fills the directory'),
  key: sourceText.optional().describe('file with a private key of GPG or age, for files that are encrypted'),
  'passphrase-file': sourceText.optional(),
};

export type CommonFields = z.infer<z.ZodObject<typeof COMMON_FIELDS>>;
