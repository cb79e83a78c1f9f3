// `--in-full`: the file with the unredacted output of other programs.
import { chmodSync, closeSync, constants, fstatSync, openSync } from 'node:fs';
import { basename, relative, resolve } from 'node:path';
import { usage } from '../support/errors.ts';
import { asGitPattern, excludeFromGit } from '../support/git-ignore.ts';
import { attachmentsOf, IN_FULL } from '../support/redaction/in-full.ts';
import { systemReason } from '../support/system-error.ts';

/**
 * Makes this process and its children append to the file, and makes git ignore it.
 * @param reports this directory is meant to be shared, so the file must be outside of it
 * @throws DrillError `usage` if the file is among the reports, is not a regular file, or can't be written
 */
export async function writeInFull(file: string, reports: string): Promise<void> {
  const path = resolve(file);
  if (!relative(resolve(reports), path).startsWith('..'))
    throw usage(
      `--in-full ${file}: this file is inside the reports directory, which is meant to be shared`,
      'Choose a file outside the reports directory.',
    );
  if (!isOwnFile(path, file))
    throw usage(
      `--in-full ${file}: this is not a regular file`,
      'Give --in-full the path of a regular file, or of a file that does not exist yet. Pipes and devices are not allowed.',
    );
  await excludeFromGit(
    path,
    [path, attachmentsOf(path)].map((one) => asGitPattern(basename(one))),
  );
  process.env[IN_FULL] = path;
}

function isOwnFile(path: string, written: string): boolean {
  try {
    // A pipe without a reader would block.
    const opened = openSync(
      path,
      constants.O_WRONLY | constants.O_APPEND | constants.O_CREAT | constants.O_NONBLOCK,
      0o600,
    );
    try {
      const isFile = fstatSync(opened).isFile();
      if (isFile) chmodSync(path, 0o600);
      return isFile;
    } finally {
      closeSync(opened);
    }
  } catch (error) {
    throw usage(`--in-full ${written}: ${systemReason(error)}`, 'Pass the path of a writable file.');
  }
}
