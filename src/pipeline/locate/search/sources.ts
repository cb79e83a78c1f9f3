// What a store has for a whole stack: what every way to look into it returns.
import type { FindBackups } from '../../../databases/find-backups.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import type { DataPlace } from '../../../project/mounts/data.ts';
import type { ServiceRecord } from '../../verify/production/manifest/format.ts';
import type { ReadDump } from './read-dump.ts';
import type { Candidate, Candidates } from './candidates.ts';
import type { EmbeddedFile } from './embedded.ts';
import type { ToolBackups } from './pick-backup.ts';

/** Where the backup has the data of a stack: as its store shows, or else the services that write to it. */
export interface Sources {
  /** The field `from` of the drill. */
  readonly from: object;
  readonly todo?: string | undefined;
  /** Why a place is not there: `snapshot 1a2b3c4d has no folder of that name`. Undefined if nothing shows what is there. */
  readonly missing?: string;
  /** What may have the dumps: `directory /backup has 3 rar files, which can not be read`. */
  readonly instead?: string | undefined;
  /** Set if a drill runs the job, and so sees whether a server ran while its files were copied. */
  readonly isOfJob?: true;
  /** Where a volume of another stack is, if all of a node is backed up. */
  readonly ofAnother?: string;
  /** The services of all projects in the backup's manifests. */
  readonly recorded?: readonly ServiceRecord[];
  /** Paths of all dumps, with `*` for the date. */
  readonly dumps: readonly string[];
  /** Returns the only dump that fits, or the one that a person has chosen. */
  dumpOf(server: ServiceFacts, chosen?: string): FoundDump | undefined;
  dumpsFor?(server: ServiceFacts): readonly Candidate[];
  /** Returns the only folder that fits. */
  folderOf(place: Pick<DataPlace, 'kind' | 'name'>): string | undefined;
  foldersFor?(place: Pick<DataPlace, 'kind' | 'name'>): Candidates;
  /** Returns the files and folders of the store, from its top down: a runbook may want any of them. */
  parts?(): readonly (Candidate & { readonly isFolder: boolean })[];
  /** Whether the backup has too many paths for `parts`. */
  hasMoreParts?(): boolean;
  /** Of a path in an archive that has one volume: how an entry names it, with a `from` of its own if there are others. */
  inOwnArchive?(path: string): { readonly path: string; readonly from?: object | undefined } | undefined;
  /** Returns the symbolic link that the backup has in the place of this path of the host, or above it. */
  linkTo?(place: Pick<DataPlace, 'kind' | 'name'>): string | undefined;
  /** Returns the dumps and the volumes of the stack that none of these patterns matches. */
  unusedBy?(patterns: readonly string[]): string[];
  /** Returns the outermost directory on this path of the host that the backup lacks. */
  absentAbove?(path: string): string | undefined;
  /** Returns the contents of the newest files that are called like this one of this machine. */
  readNamesakes?(path: string): Promise<readonly Buffer[]>;
  has?(path: string): boolean;
  backupsOf?(service: ServiceFacts, find: FindBackups): ToolBackups;
  readonly embedded?: readonly EmbeddedFile[];
  /** Returns the paths of the files in a folder, relative to it. */
  filesIn?(folder: string): readonly string[];
}

export interface FoundDump extends Partial<Pick<ReadDump, 'tables' | 'times' | 'lacksOptions'>> {
  readonly pattern: string;
  readonly roles?: string | undefined;
  /** Why the newest one can't be read. */
  readonly damage?: string;
  /** Set if the server has several databases, each with a dump of its own: the pattern of each, by its name. */
  readonly databases?: Readonly<Record<string, string>> | undefined;
  /** Those of them that the backup lacks: their patterns are made like those of the others. */
  readonly undumped?: readonly string[] | undefined;
  /** Where it is, if not in `from`. */
  readonly from?: object;
}
