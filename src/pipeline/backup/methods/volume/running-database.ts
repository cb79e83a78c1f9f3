// A copy of the files of a database that runs comes from different moments: the server starts on it without an error, and has half of some
// transactions. https://www.postgresql.org/docs/current/backup-file.html
import { SQL_SERVERS } from '../../../../databases/all.ts';
import type { ContainerSummary } from '../../../../lab/engine/api.ts';
import { finding } from '../../../../support/errors.ts';
import {
  containerName,
  listVolumeUsers,
  runInVolume,
  type Volume,
} from '../../../../lab/containers/volume.ts';

/** Images put the data directory at the root of the volume, or one or two below it: `18/docker`. */
const DEPTH = 4;

const KINDS = SQL_SERVERS.map(({ whileRunning }) => whileRunning);

/**
 * Refuses a volume with the data directory of a Postgres, MariaDB or MySQL server that runs. After a crash these files stay, so a container has
 * to run, too. Other databases don't show in their files whether they run.
 * @param willStop whether a container that uses the volume is stopped before the files are copied
 * @throws DrillError `database-running`
 */
export async function refuseRunningDatabase(
  volume: Volume,
  willStop: (user: ContainerSummary) => boolean = () => false,
): Promise<void> {
  const { node, name } = volume;
  const users = (await listVolumeUsers(volume)).filter((user) => user.State === 'running' && !willStop(user));
  if (users.length === 0) return;
  const names = KINDS.flatMap(({ file }) => ['-o', '-name', file]).slice(1);
  const argv = ['find', '/volume', '-maxdepth', String(DEPTH), '(', ...names, ')', '-print'];
  const found = await runInVolume(volume, '/volume:ro', argv, 'volume-unreadable');
  const kind = KINDS.find(({ file }) => found.includes(`/${file}\n`));
  if (kind)
    throw finding(
      `volume ${name} is the data directory of a ${kind.name} server that is running (${users.map(containerName).join(', ')}), so a file copy would be inconsistent`,
      {
        code: 'database-running',
        node: node.name,
        hint: `Use ${kind.methods}, or stop the service while the volume is copied.`,
      },
    );
}
