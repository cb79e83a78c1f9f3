// Describes an application for these tests. To add one, write its image and compose file, production/<name>.sh and <name>.test.ts.
import type { ExpectedFinding } from '../../../support/expected-finding.ts';
import type { Application } from '../../support/application.ts';

/** A faulty backup job, and what its first drill has to say. */
export interface Fault {
  /** A function of production/common.sh, and its arguments after the repository. */
  readonly job:
    | readonly ['exclude', pattern: string]
    | readonly ['stale_files' | 'without_owners' | 'other_database']
    | readonly ['undeclared_volume', service: string, mount: string, directory: string];
  /** The reason for the verdict. */
  readonly finding: ExpectedFinding;
  /** A path below a top directory: `--in-full` names it, and the report doesn't. */
  readonly path?: string;
}

export interface Scenario extends Pick<Application, 'name' | 'images' | 'fillIn'> {
  readonly tool: 'restic' | 'tar';
  /** A file in the application's directory. Default `compose.yml`. */
  readonly compose?: string;
  /** Shell code that overrides parts of the application's script. */
  readonly overrides?: string;
  /** Good nights in a row, up to 5. From the second on, users delete and clean-up jobs run. Default 1. */
  readonly nights?: number;
  /** By the name of their tests. */
  readonly faults: Readonly<Record<string, Fault>>;
}

export const RESTIC_PASSWORD = 'backup-secret';
