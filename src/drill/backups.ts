// What `backup` returns: artifacts to restore, and states that it recorded between two backups. `restore`
// gets only the artifacts, because it could use the states to replace data that the backup lacks. `verify`
// gets only the states.
import type { Kept } from '../lab/vault/vault.ts';

export type Artifacts = Readonly<Record<string, Kept<unknown, unknown>>>;

/** A state is any object but a promise, which would mean that an `await` is missing. */
export type Backups = Readonly<Record<string, object & { readonly then?: never }>>;

/** The artifacts that `backup` returned, as `restore` receives them. */
export type ArtifactsOf<K> = K extends Artifacts
  ? K
  : { readonly [Name in keyof K as K[Name] extends Kept<unknown, unknown> ? Name : never]: K[Name] };

/** The recorded states that `backup` returned, as `verify` receives them. */
export type StatesOf<K> = {
  readonly [Name in keyof K as K[Name] extends Kept<unknown, unknown> ? never : Name]: K[Name];
};

/**
 * Splits the result of `backup` into artifacts and states.
 * @param backups may be anything if the type check was skipped
 */
export function separate(backups: Backups | undefined): Separated {
  const kept: Record<string, Artifacts[string]> = {};
  const recorded: Record<string, object> = {};
  for (const [name, one] of Object.entries(backups ?? {}))
    if (isKept(one)) kept[name] = one;
    else recorded[name] = one;
  return { kept, recorded };
}

export interface Separated {
  readonly kept: Artifacts;
  readonly recorded: Readonly<Record<string, object>>;
}

const isKept = (one: object & Partial<Artifacts[string]>): one is Artifacts[string] =>
  typeof one?.restoreInto === 'function';
