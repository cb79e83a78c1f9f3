// Everything that a restored database or volume is compared with.
import type { Accepted, Contents } from '../../../model/contents.ts';
import type { Deletion } from './deleted-together.ts';
import type { Production } from './production.ts';

export interface Compared {
  /** The service or volume. */
  readonly of: string;
  readonly now: Contents;
  /** Oldest first. */
  readonly before: readonly Contents[];
  readonly accepted: readonly Accepted[];
  /** From a manifest or a `*.counts` file. */
  readonly production: Production | undefined;
  /** The kinds of `production` that come from a manifest. The check `matches-production` reports their shortfalls. */
  readonly inManifest?: readonly string[];
  readonly deletions?: readonly Deletion[];
}
