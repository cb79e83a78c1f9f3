// What `init --from` has done with one project or dump of a backup.
import type { Todo } from './drill-text.ts';

export interface InitialisedProject {
  /** Of its drill, or else the path of its compose file in the backup. */
  readonly name: string;
  readonly state: 'ready' | 'needs an answer' | 'no data' | 'keeps no data' | 'has a drill' | 'unreadable';
  /** Names of the projects, if it is a drill of several. */
  readonly members?: readonly string[];
  /** Set if it is a dump without a project. */
  readonly isDump?: true;
  /** Its drill, if one was written. */
  readonly file?: string;
  readonly todos: readonly Todo[];
  readonly notes: readonly string[];
}
