// A backup that has the files of a database server, and no dump: what tells it, and what restores it.
import type { z } from 'zod';
import type { FindBackups } from './find-backups.ts';
import type { Tool, ToolLine } from './tool.ts';

export type PhysicalBackup = {
  /** As its makers write it. */
  readonly name: string;
  readonly findBackups: FindBackups;
} & (ByTool | { readonly manual: ToolLine });

export interface ByTool {
  /** The field of an entry of `restore` with its path. */
  readonly field: string;
  /** All fields of that entry, without `from`. */
  readonly fields: z.ZodRawShape;
  /** The field that chooses one of several servers in the backup. */
  readonly intoField?: string;
  readonly tool: Tool;
}

/** The files of a backup, by their paths in the directory that is restored. */
export interface CopiedFiles {
  readonly paths: ReadonlySet<string>;
  readonly read: (path: string) => Promise<Buffer>;
}
