// What came back for each entry of `restore`, in whatever way it was restored.
import type { Counted } from '../../model/contents.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import type { ArrivedPart } from './bring-part.ts';
import type { Loaded } from '../../databases/dumps.ts';
import type { TablesByDatabase } from '../../databases/list-tables.ts';
import type { Arrived } from './files.ts';
import type { LoadedByTool } from './load/load-with-tool.ts';

/** A backup that a method has made during the drill. The method restores it, and compares it with its own record. */
interface Artifact {
  readonly name: string;
  readonly restore: () => Promise<unknown>;
}

export interface Artifacts {
  readonly volumes: readonly Artifact[];
  /** They are loaded into a running server. */
  readonly servers: readonly (Artifact & { readonly service: ServiceFacts })[];
}

export type RestoredEntry =
  | ({ readonly kind: 'files' } & (Arrived | ArrivedPart))
  | ({ readonly kind: 'dump' } & Loaded)
  | RestoredByTool;

interface RestoredByTool extends LoadedByTool {
  readonly kind: 'load';
  /** Right after the restore, before any application writes to it. */
  readonly counted: Counted;
  /** Why that has nothing. */
  readonly uncounted?: string;
}

export interface RestoredData {
  /** By their names in the drill file. */
  readonly entries: ReadonlyMap<string, RestoredEntry>;
  /** What each loaded SQL server had before the application started, by the full name of its service. */
  readonly tables?: ReadonlyMap<string, TablesByDatabase>;
  /** What is not as in the user's files, one sentence each. */
  readonly differences: readonly string[];
}
