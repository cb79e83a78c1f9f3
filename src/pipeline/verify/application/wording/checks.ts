// The names of the application's checks, and the sentences that several of them share.
import { defineFindings } from '../../../../model/finding.ts';

type Skipped = { readonly volume: string; readonly service: string };

export const found = defineFindings({
  'check-could-not-run': ({ error }: { error: string }) => `the check could not run: ${error}`,
  'no-application-files': ({ skipped }: { skipped: readonly Skipped[] }) =>
    [
      'there are no application files to check',
      ...skipped.map(
        ({ volume, service }) =>
          `"${volume}" was skipped, because the database service "${service}" mounts it, so the drill treats it as the storage of that database`,
      ),
    ].join('; '),
});

/** Why the checks of files, rows and directories do not apply. */
export const NO_FILES = found('no-application-files', { skipped: [] });

export const describeAccepted = (text: string, because: string): string => `${text} (accepted: ${because})`;

export const FILES_WHOLE = {
  name: 'files have a valid format',
  doesNotProve: 'that each file has the contents that it had, or anything about those that were not read',
};
export const ROWS_FIND_FILES = {
  name: 'files referenced in the database exist',
  doesNotProve:
    'that a column has its files if fewer than five of them were restored, or if it does not have their names',
};
export const FOLDERS_IN_USE = {
  name: 'recent files are in the backup',
  doesNotProve: 'that a directory is still in use, unless it used to get new files daily',
};
export const NO_NEW_DATABASE = {
  name: 'the application sets up no new database',
  doesNotProve: 'that it reads the restored database, or that it creates none later',
};
export const SERVICES_RUN = {
  name: 'services run',
  doesNotProve: 'that the services work correctly: use `expect` to test that',
};
export const SERVICES_ARE_UP = {
  name: SERVICES_RUN.name,
  doesNotProve: 'that the services work correctly: the expectations test that',
};
export const APPLICATION_ANSWERS = {
  name: 'the application answers HTTP requests',
  doesNotProve: 'that the pages show the data, or anything behind a sign-in: use `expect` to test that',
};
