// Everything that a restored database or volume is compared with.
import type { Accepted, Change, Contents } from '../../../model/contents.ts';
import type { Production } from './production.ts';

export interface Compared {
  /** The service or volume. */
  readonly of: string;
  readonly now: Contents;
  /** Oldest first. */
  readonly before: readonly Contents[];
  /** Whether `before` is short, although the repository has more backups. Default false. */
  readonly hasUncounted?: boolean;
  readonly accepted: readonly Accepted[];
  /** From a manifest or a `*.counts` file. */
  readonly production: Production | undefined;
  /** The kinds of `production` that come from a manifest. The check `matches-production` reports their shortfalls. */
  readonly inManifest?: readonly string[];
  /** What has lost about as many rows as files. */
  readonly deletions?: readonly Pick<Change, 'kind' | 'name'>[];
  /** Whether the drill rehearses new images. Another server version has other definitions for the same dump. */
  readonly isUpgrade?: boolean;
}
