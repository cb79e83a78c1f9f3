// Renders the results of the `swarm` commands.
import { formatSeconds } from '../support/clock.ts';
import { countEach } from '../support/count.ts';
import type { BackupResult } from '../swarm-backup/backup.ts';
import type { BackupForecast } from '../swarm-backup/before-backup.ts';
import type { Manifest } from '../swarm-backup/file/manifest.ts';
import type { Recovered } from '../swarm-backup/undo.ts';
import type { RestoreResult } from '../swarm-backup/restore.ts';
import type { CommandOutcome } from './command-outcome.ts';

/** A backup, and the operation that was undone before it. */
interface MadeBackup extends BackupResult {
  readonly recovered: Recovered | undefined;
}

export const renderBackup = (result: MadeBackup | BackupForecast): CommandOutcome =>
  'dryRun' in result ? renderForecast(result) : renderMade(result);

function renderMade({ file, bytes, sha256, manifest, recovered, ...made }: MadeBackup): CommandOutcome {
  const warnings = [...(recovered?.notes ?? []), ...made.warnings];
  return {
    lines: [
      ...recoveredLine(recovered?.what),
      `backed up: ${managerOf(manifest)}`,
      `  ${manifest.files.length} files and directories; ${objectCounts(manifest)}`,
      `  ${file}: ${bytes} bytes, SHA-256 ${sha256}, verified by reading it back`,
      `  contains every raft entry up to ${manifest.raftIndex}; nothing was stopped`,
      ...warnings.map(warningLine),
      'not included: volumes, images, registry logins',
    ],
    json: {
      file,
      bytes,
      sha256,
      raftIndex: manifest.raftIndex,
      ...manifestSummary(manifest),
      warnings,
      recovered: recovered?.what ?? null,
    },
  };
}

const renderForecast = ({ unfinished }: BackupForecast): CommandOutcome => ({
  lines: [
    'a backup is possible without stopping anything; nothing was written',
    ...(unfinished === undefined
      ? []
      : [`  an interrupted ${unfinished} on this manager would be rolled back first`]),
  ],
  json: { dryRun: true, unfinished: unfinished ?? null },
});

export function renderRestore({ manifest, recovered, previous, ...result }: RestoreResult): CommandOutcome {
  const { alreadyRestored, strategy, hasNewUnlockKey, replaced, seconds, warnings, waiting, failure } =
    result;
  return {
    lines: [
      ...recoveredLine(recovered),
      ...(alreadyRestored
        ? [
            `already restored: ${managerOf(manifest)}, backed up at ${manifest.createdAt}; nothing was done`,
            '  to restore it again and lose what has changed since: --force',
          ]
        : [
            `restored: ${managerOf(manifest)}, backed up at ${manifest.createdAt}`,
            `  by ${strategy}; ${objectCounts(manifest)}, all present`,
            ...(hasNewUnlockKey
              ? [
                  '  locked again with a new unlock key, which was tested with a restart; the old key does not open it',
                ]
              : []),
            `  time from stopping the engine until the manager was verified: ${formatSeconds(seconds)}`,
          ]),
      ...(replaced === undefined ? [] : [`  before the restore: ${replaced}`]),
      ...(previous === undefined
        ? []
        : [
            `  the old directory is preserved in ${previous}: it contains keys, so remove it once the swarm works`,
          ]),
      ...warnings.map(warningLine),
      ...waiting.flatMap(({ reason, first, commands }) => [
        `  ${reason}${first === undefined ? '' : `: ${first}`}`,
        `    ${commands.join('; ')}`,
      ]),
    ],
    json: {
      alreadyRestored,
      strategy,
      hasNewUnlockKey,
      replaced: replaced ?? null,
      previous: previous ?? null,
      seconds,
      ...manifestSummary(manifest),
      warnings,
      recovered: recovered ?? null,
      waiting: waiting.map(({ reason, first = null, commands }) => ({ reason, first, commands })),
    },
    failure,
  };
}

const managerOf = ({ cluster, node }: Manifest): string =>
  `cluster ${cluster.id}, manager ${node.name} (${node.id}) at ${node.address}`;
const warningLine = (text: string): string => `  warning: ${text}`;
const recoveredLine = (what: string | undefined): string[] =>
  what === undefined ? [] : [`first recovered from an interrupted ${what} on this manager`];
const objectCounts = ({ objects }: Manifest): string =>
  Object.entries(countEach(objects))
    .map((one) => one.join(' '))
    .join(', ');

const manifestSummary = ({ id, createdAt, engine, cluster, node, objects, files }: Manifest): object => ({
  backup: { id, createdAt, engine, files: files.length },
  cluster,
  node,
  objects: countEach(objects),
});
