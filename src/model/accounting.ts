// What a backup contains beside the data that drills restore. A run keeps it in a file of its own, since it is about no single drill.
import { z } from 'zod';

export const ACCOUNTING_FILE = 'accounting.json';

const Item = z.object({
  kind: z.enum(['compose file', 'dump', 'archive', 'directory', 'files']),
  /** With `*` for its date. For `files`, the directory that has them. */
  path: z.string(),
  bytes: z.number(),
  status: z.enum(['unreadable', 'unclaimed', 'excluded']),
  /** Why it is excluded, why it can't be read, or what else is known about it. */
  note: z.string().optional(),
});
export type AccountedItem = z.infer<typeof Item>;

const Backup = z.object({
  /** `snapshot 1a2b3c4d of web-1 (restic repository /srv/restic)`. */
  name: z.string(),
  /** Set if it could not be listed. */
  error: z.string().optional(),
  /** The files that match a pattern of a drill. */
  restored: z.object({ files: z.number(), bytes: z.number(), drills: z.array(z.string()) }),
  items: z.array(Item),
});
export type AccountedBackup = z.infer<typeof Backup>;

export const Accounting = z.object({
  schema: z.literal('swarm-drill/accounting@1'),
  backups: z.array(Backup),
});
export type Accounting = z.infer<typeof Accounting>;
