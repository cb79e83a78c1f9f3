// The sentences about a manifest that is damaged, stale or absent. Each ends with its remedy, since `validate` and `restore` show only the text.
import { defineFindings } from '../../../model/finding.ts';
import { formatAge } from '../../../support/clock.ts';

const SKIP = 'set `manifest: false` in the drill file, to skip the comparison with production.';

const REMEDY = `Run \`swarm-drill manifest\` in production right before each backup, and include its output file (the list of production data) in the backup. Or ${SKIP}`;

interface Failure {
  readonly error: string;
  /** The error's own remedy. */
  readonly hint: string | undefined;
}

const describeFailure = ({ error, hint = `Check the backup. Or ${SKIP}` }: Failure): string =>
  `${error}. ${hint}`;

interface Stale {
  readonly path: string;
  readonly recoveryPoint: string;
  readonly secondsBeforeBackup: number;
}

export const found = defineFindings({
  'manifest-search-failed': (failure: Failure) =>
    `the search for the manifest failed: ${describeFailure(failure)}`,
  'manifest-unreadable': (failure: Failure & { path: string }) => describeFailure(failure),
  'manifest-too-old': ({ path, recoveryPoint, secondsBeforeBackup }: Stale) =>
    `the manifest ${path} in ${recoveryPoint} is ${formatAge(secondsBeforeBackup)} older than the backup. ${REMEDY}`,
  'node-manifest-missing': ({ nodes }: { nodes: readonly string[] }) =>
    `this backup has no manifest of ${nodes.join(', ')}, although an earlier backup had one. ${REMEDY}`,
  'manifest-not-found': ({ pattern }: { pattern: string }) =>
    `this backup has no manifest at ${pattern}. Correct \`manifest\` in the drill file. Or run \`swarm-drill manifest --output <file>\` in production before each backup, so that the backup has the file at that path.`,
});
