// A project with its backup, to judge what `init` writes. README.md says whose shape each has.
import type { Files } from '../compose/support/projects.ts';

export interface Case {
  /** What the owner types behind `init` in the folder of the project, without `--from`. */
  readonly init: readonly string[];
  /** What the job's folder has after three nights. Made each time that it is read. */
  readonly backup: Files;
}
